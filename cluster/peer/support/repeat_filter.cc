#include "cluster/peer/support/repeat_filter.h"

#include <algorithm>
#include <utility>

namespace godwit::peer {

std::optional<std::uint64_t> RepeatFilter::admit(std::string problem, Instant now) {
  std::erase_if(problems_,
                [&](const auto& one) { return now >= one.second.last_seen + kFirstWait; });
  if (problems_.size() >= kProblemsMax && !problems_.contains(problem)) {
    problem.clear();
  }
  Problem& known =
      problems_.try_emplace(std::move(problem), Problem{.last_seen = now, .next_line = now})
          .first->second;
  known.last_seen = now;
  ++known.count;
  if (now < known.next_line) {
    return std::nullopt;
  }
  known.next_line = now + known.wait;
  known.wait = std::min(2 * known.wait, kLongestWait);
  return std::exchange(known.count, 0);
}

std::string without_digits(std::string_view text) {
  std::string rest(text);
  std::erase_if(rest, [](char letter) { return letter >= '0' && letter <= '9'; });
  return rest;
}

}  // namespace godwit::peer
