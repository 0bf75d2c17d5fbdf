// The clock of a shard (P-14). The leader writes the time into each entry. A follower keeps
// counting from that time, because it may become the next leader.
//
// Owned by a shard replica, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.h"
#include "broker/records/ids.h"

namespace godwit::shard_server {

class ShardClock {
 public:
  // `wall` is the Unix time at `now`. The shard uses it until a leader reports another time.
  ShardClock(records::ShardTime wall, Instant now) : told_(wall), told_at_(now) {}

  [[nodiscard]] records::ShardTime at(Instant now) const {
    return told_ + std::chrono::duration_cast<std::chrono::milliseconds>(now - told_at_);
  }
  // Returns the instant at which the clock reaches `time`, but none before the clock was last set.
  [[nodiscard]] Instant when(records::ShardTime time) const {
    return told_at_ + std::chrono::duration_cast<Duration>(std::max(time, told_) - told_);
  }

  // Takes a time that a leader wrote during the life of this process, perhaps a while ago.
  void hear(records::ShardTime time, Instant now) {
    if (!is_told_ || time > at(now)) {
      set(time, now);
    }
    is_told_ = true;
  }
  // Makes this node the source of the time. The clock never goes back before `last`, the time of
  // the last entry. After a restart it continues from the wall clock.
  void lead(records::ShardTime last, Instant now) { set(std::max(last, at(now)), now); }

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
