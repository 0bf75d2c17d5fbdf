// These functions write and read the escapes of a URL, such as %2F (RFC 3986 section 2.1).
//
// They are pure, and any thread may call them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace godwit {

// Escapes all bytes but letters, digits and "-_~".
[[nodiscard]] std::string percent_encoded(std::string_view text);
// Returns nothing if a % lacks its two hexadecimal digits.
[[nodiscard]] std::optional<std::string> percent_decoded(std::string_view text);

}  // namespace godwit
