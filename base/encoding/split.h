// Cuts a text at each separator. An empty text has no parts.
//
// Thread: any.
#pragma once

#include <string_view>
#include <vector>

namespace godwit {

[[nodiscard]] inline std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (std::size_t at = 0; !text.empty() && at <= text.size(); at += parts.back().size() + 1) {
    parts.push_back(text.substr(at, text.find(separator, at) - at));
  }
  return parts;
}

}  // namespace godwit
