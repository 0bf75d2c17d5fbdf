// Reads a text that is one whole number, and nothing else.
//
// Thread: any.
#pragma once

#include <charconv>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string_view>

namespace godwit {

// Returns nothing for an empty text, a space, a plus sign, or a number that the type cannot hold.
template <std::integral Number = std::uint64_t>
[[nodiscard]] std::optional<Number> whole_number(std::string_view text, int base = 10) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number, base);
  return error == std::errc() && end == text.end() ? std::optional(number) : std::nullopt;
}

}  // namespace godwit
