// The URL of a connector may hold a key, so only the role `admin` sees all of it.
#pragma once

#include <string>

namespace godwit::admin {

// Masks the path and the query of the member `url` in a JSON object.
[[nodiscard]] std::string definition_with_masked_url(const std::string& definition);
// To store such a definition would lose the real path.
[[nodiscard]] bool has_masked_url(const std::string& definition);
// Masks each option `url`. Each option has one line.
[[nodiscard]] std::string configuration_with_masked_urls(std::string toml);

}  // namespace godwit::admin
