// RepeatFilter decides which occurrences of a lasting problem get a line in the log. Nodes dial
// about once a second, so one node that is down or refused would otherwise fill the log.
//
// The first occurrence of a problem is logged at once. While the problem lasts, the wait for its
// next line doubles from kFirstWait to kLongestWait. A problem that does not occur for kFirstWait
// is over, and is logged at once when it returns.
//
// The class is pure, and its owner's thread uses it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

namespace godwit::peer {

class RepeatFilter {
 public:
  static constexpr Duration kFirstWait = std::chrono::minutes(1);
  static constexpr Duration kLongestWait = std::chrono::minutes(15);
  // Further problems count as one, because an unknown peer can cause any number of them.
  static constexpr std::size_t kProblemsMax = 32;

  // Returns how many occurrences the line stands for, or nothing if no line is due.
  [[nodiscard]] std::optional<std::uint64_t> admit(std::string problem, Instant now);

 private:
  struct Problem {
    Instant last_seen;
    Instant next_line;
    Duration wait = kFirstWait;
    std::uint64_t count = 0;  // Occurrences since the last line.
  };
  std::map<std::string, Problem> problems_;
};

// Messages of gRPC contain times and port numbers, which differ although the problem is the same.
[[nodiscard]] std::string without_digits(std::string_view text);

}  // namespace godwit::peer
