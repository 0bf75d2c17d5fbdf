// Connectors and authenticators share these checks of their options. The code is pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace godwit::outbound {

struct Flaw {
  std::string_view option;  // Such as "url".
  std::string text;         // It continues a sentence that begins with the option.

  [[nodiscard]] std::string sentence() const { return std::string(option) + ' ' + text; }
};

// Says whether the text has 1 to `size_max` of the letters, digits and `signs`.
[[nodiscard]] bool is_word(std::string_view text, std::size_t size_max, std::string_view signs);
[[nodiscard]] bool is_valid_name(std::string_view name);
// Says why a request may not have this line among its headers, or returns an empty text. It quotes
// nothing.
[[nodiscard]] std::string_view why_no_header(std::string_view line);
// Checks what follows the `?` in the URL of a database.
[[nodiscard]] std::optional<Flaw> flaw_of_database_query(std::string_view query);

}  // namespace godwit::outbound
