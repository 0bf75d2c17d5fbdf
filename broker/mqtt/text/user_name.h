// Password files, lists of users and HTTP's Basic put a colon behind a user name. The only names
// with colons of their own are MAC addresses, whose form shows where they end.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace godwit::mqtt {

// Returns the position of the colon behind the name, or the size of a text that has none.
[[nodiscard]] constexpr std::size_t end_of_user_name(std::string_view text) {
  const std::size_t begin = std::min(text.find_first_not_of(" \t"), text.size());
  std::size_t pairs = 0;
  for (std::string_view rest = text.substr(begin); rest.size() == 2 || rest.find(':') == 2;
       ++pairs) {
    if (rest.find_first_not_of("0123456789abcdefABCDEF") < 2) {
      break;
    }
    rest.remove_prefix(std::min<std::size_t>(3, rest.size()));
  }
  // The password may look like such pairs too, and is often the address once more.
  const std::size_t own = pairs == 8 || pairs == 16 ? 8 : 6;
  return pairs >= own ? begin + 3 * own - 1 : std::min(text.find(':'), text.size());
}

// Returns the position of the colon in NAME:PASSWORD, or npos.
[[nodiscard]] constexpr std::size_t colon_before_password(std::string_view text) {
  const std::size_t end = end_of_user_name(text);
  return end < text.size() ? end : text.find(':');
}

}  // namespace godwit::mqtt
