// Some options may hold a key, so only the role `admin` sees all of them.
#pragma once

#include <string>
#include <string_view>

namespace godwit::admin {

// Takes the name of an option without its section.
[[nodiscard]] constexpr bool may_hold_key(std::string_view option) {
  return option.ends_with("url") || option == "body" || option == "query" ||
         option == "statement" || option == "select" || option == "headers";
}

// Masks the path and the query of a connector's `url`, its `headers`, and a `statement` or `select`
// that has quoted text.
[[nodiscard]] std::string masked_definition(const std::string& definition);
// To store such a definition would lose what is masked.
[[nodiscard]] bool is_masked(const std::string& definition);
// Masks each such option. Each option has one line.
[[nodiscard]] std::string masked_configuration(std::string_view toml);

}  // namespace godwit::admin
