// This order of topics makes each subtree one range. It is byte order, except that '/' sorts first.
//
// So `a` is followed by everything under `a/`, and only then by `a!` or `ab`. The children of one
// parent are in the byte order of their level. The functions are pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <string_view>

namespace godwit::routing {

// U+0000 is not allowed in a topic, so 0 is free for the slash.
[[nodiscard]] inline unsigned char topic_rank(char c) {
  return c == '/' ? 0 : static_cast<unsigned char>(c);
}

[[nodiscard]] inline bool topic_before(std::string_view a, std::string_view b) {
  const std::size_t both = std::min(a.size(), b.size());
  // Topics that meet in a search have long common beginnings.
  constexpr std::size_t kWord = 8;
  std::size_t i = 0;
  while (i + kWord <= both && std::memcmp(&a[i], &b[i], kWord) == 0) {
    i += kWord;
  }
  for (; i < both; ++i) {
    if (a[i] != b[i]) {
      return topic_rank(a[i]) < topic_rank(b[i]);
    }
  }
  return a.size() < b.size();
}

// Returns whether `topic` is `parent` or lies under it.
[[nodiscard]] inline bool in_subtree(std::string_view topic, std::string_view parent) {
  return topic.starts_with(parent) &&
         (topic.size() == parent.size() || topic[parent.size()] == '/');
}

}  // namespace godwit::routing
