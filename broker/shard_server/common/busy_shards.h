#pragma once

// BusyShards lists the shards that a turn has to visit: those that were used since the last turn,
// that have work left, or whose deadline has come. All others rest, and cost a turn nothing but one
// comparison.
//
// Owned by LocalShards, used on the shard server's thread. Pure.

#include <algorithm>
#include <vector>

#include "base/ids.h"
#include "base/time.h"

namespace godwit::shard_server {

class BusyShards {
 public:
  void add() { due_.push_back(kBusy); }
  void wake(ShardId shard) { due_[shard.value()] = kBusy; }
  void wake_due(Instant now) {
    std::ranges::replace_if(due_, [&](Instant due) { return due <= now; }, kBusy);
  }
  void rest(ShardId shard, Instant until) { due_[shard.value()] = until; }

  // Visits the busy shards in a ring that begins at `first`. `visit` may wake others.
  template <class Visit>
  void for_each(ShardId first, Visit visit) const {
    const std::size_t count = due_.size();
    for (std::size_t at = first.value(); at < first.value() + count; ++at) {
      if (const std::size_t shard = at < count ? at : at - count; due_[shard] == kBusy) {
        visit(ShardId(static_cast<std::uint16_t>(shard)));
      }
    }
  }

  // Returns the next deadline of a shard that rests.
  [[nodiscard]] Instant next_deadline() const {
    Instant soonest = kNever;
    for (const Instant due : due_) {
      soonest = due == kBusy ? soonest : std::min(soonest, due);
    }
    return soonest;
  }

 private:
  static constexpr Instant kBusy = Instant::min();

  std::vector<Instant> due_;
};

}  // namespace godwit::shard_server
