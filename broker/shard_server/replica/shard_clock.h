// The clock of a shard (P-14). The leader writes the time into each entry and each lease. A
// follower keeps counting with it, because it may become the next leader.
//
// Owned by a shard replica, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/time.h"
#include "broker/records/ids.h"

namespace godwit::shard_server {

class ShardClock {
 public:
  // `wall` is the Unix time at `now`. The shard uses it until a leader reports another time.
  ShardClock(records::ShardTime wall, Instant now) : told_(wall), told_at_(now) {}

  [[nodiscard]] records::ShardTime at(Instant now) const {
    return told_ + std::chrono::floor<std::chrono::milliseconds>(now - told_at_);
  }
  // Returns the instant at which the clock reaches `time`, but none before the clock was last set.
  [[nodiscard]] Instant when(records::ShardTime time) const {
    return told_at_ + std::chrono::duration_cast<Duration>(std::max(time, told_) - told_);
  }

  // Takes a time that a leader has had before `now`. That may be long ago, so it sets nothing back.
  void is_past(records::ShardTime time, Instant now) {
    if (time > at(now)) {
      set(time, now);
    }
  }
  // Takes a time that a leader has had after `then`.
  void was_before(records::ShardTime time, Instant then) {
    if (time < at(then)) {
      set(time, then);
    }
    is_told_ = true;
  }
  // Prefers a leader's time of unknown age to the wall clock, but to nothing else.
  void begin_at(records::ShardTime time, Instant now) {
    if (!std::exchange(is_told_, true)) {
      set(time, now);
    }
  }

 private:
  void set(records::ShardTime time, Instant now) {
    told_ = time;
    told_at_ = now;
  }

  records::ShardTime told_;
  Instant told_at_;
  bool is_told_ = false;
};

}  // namespace godwit::shard_server
