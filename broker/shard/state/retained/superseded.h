// Subscribers get a retained value at QoS 0 before its shard does, so the write with which one of
// them reacts may come first. The shard remembers such values, and drops them when they arrive
// (P-28).
//
// Pure; thread: the shard's.
#pragma once

#include <algorithm>

#include "base/encoding/siphash.h"
#include "broker/records/rows/row.h"

namespace godwit::shard {

// Beyond these bounds the oldest values are forgotten, and may come back.
inline constexpr std::size_t kSupersededMax = 1'024;
inline constexpr auto kSupersededAgeMax = std::chrono::hours(1);

// Notes what a retained message supersedes. Returns false if it is superseded itself.
[[nodiscard]] inline bool takes_its_place(const records::MessageRecord& message,
                                          records::ShardRow& shard) {
  std::vector<records::Superseded>& all = shard.superseded;
  if (message.supersedes.empty() && (all.empty() || message.stamp.number == 0)) {
    return true;
  }
  const std::uint64_t topic = siphash({message.tenant.value(), 0}, as_bytes(message.topic.text()));
  const auto find = [&](records::Stamp stamp) {
    return std::ranges::find_if(all, [&](const auto& one) {
      return one.topic == topic && one.last.writer == stamp.writer;
    });
  };
  const auto known = message.stamp.number == 0 ? all.end() : find(message.stamp);
  const bool is_superseded = known != all.end() && message.stamp.number <= known->last.number;
  if (known != all.end() && message.stamp.number >= known->last.number) {
    all.erase(known);  // The values of a writer arrive in order.
  }
  for (records::Stamp stamp : records::stamps_in(message.supersedes)) {
    if (const auto earlier = find(stamp); earlier != all.end()) {
      stamp.number = std::max(stamp.number, earlier->last.number);
      all.erase(earlier);
    }
    all.push_back({topic, stamp, shard.time});
  }
  auto kept = all.end() - std::min<std::ptrdiff_t>(std::ssize(all), kSupersededMax);
  while (kept != all.end() && kept->since + kSupersededAgeMax < shard.time) {
    ++kept;
  }
  all.erase(all.begin(), kept);
  return !is_superseded;
}

}  // namespace godwit::shard
