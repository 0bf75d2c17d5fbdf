#include "broker/front/common/writes/topic_ways.h"

#include <algorithm>

namespace godwit::front {

TopicWays::Entry TopicWays::enter(std::uint64_t topic, Way way) {
  const std::lock_guard lock(mutex_);
  const auto [at, is_first] = topics_.try_emplace(topic, Topic{way});
  Topic& its = at->second;
  // A way that has waited keeps the topic for one drain, so that its clients get their turn.
  if (its.way != way || (!its.line.empty() && its.taken <= drained_)) {
    if (std::ranges::find(its.line, way) == its.line.end()) {
      its.line.push_back(way);
    }
    if (its.line.front() != way || its.written > drained_) {
      return Entry::kWaits;
    }
    its.line.erase(its.line.begin());
    its.way = way;
    its.taken = mark_;
  }
  its.written = mark_;
  detours_ += way.through ? 1U : 0U;
  return is_first ? Entry::kFirst : Entry::kFollows;
}

bool TopicWays::widen(std::uint64_t topic, ThreadIndex self,
                      std::vector<routing::Destination>& destinations) {
  using enum routing::Destination::Kind;
  const std::lock_guard lock(mutex_);
  const auto found = topics_.find(topic);
  if (found == topics_.end()) {
    return false;
  }
  std::vector<Receiver>& receivers = found->second.receivers;
  std::erase_if(receivers, [&](const Receiver& one) {
    return one.routed <= drained_ || one.destination == routing::Destination::of(self) ||
           std::ranges::count(destinations, one.destination) > 0;
  });
  const std::size_t former = receivers.size();
  for (const routing::Destination& one : destinations) {
    if (one.kind == kShard || one.kind == kIoThread) {
      receivers.push_back({one, mark_});
    }
  }
  for (std::size_t place = 0; place < former; ++place) {
    destinations.push_back(receivers[place].destination);
  }
  return former > 0;
}

std::uint64_t TopicWays::mark() {
  const std::lock_guard lock(mutex_);
  return mark_++;
}

void TopicWays::drained(std::uint64_t mark) {
  const std::lock_guard lock(mutex_);
  drained_ = std::max(drained_, mark);
  std::erase_if(topics_, [&](const auto& one) {
    return one.second.written <= drained_ && one.second.line.empty();
  });
}

std::optional<std::uint64_t> TopicWays::detours() {
  const std::lock_guard lock(mutex_);
  return detours_ > detours_ended_ ? std::optional(detours_) : std::nullopt;
}

void TopicWays::detours_ended(std::uint64_t last) {
  const std::lock_guard lock(mutex_);
  detours_ended_ = std::max(detours_ended_, last);
}

}  // namespace godwit::front
