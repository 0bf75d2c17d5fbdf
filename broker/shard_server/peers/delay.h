// Measures how much longer than usual a peer batch from another process took to arrive. The two
// clocks have the same rate but not the same origin, so the baseline is the fastest transit of at
// least the last half minute.
//
// Owned by PeerSessions. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/time.h"

namespace godwit::shard_server {

class Delay {
 public:
  // Returns the delay of a peer batch. `written` is its send time on the sender's clock.
  std::chrono::milliseconds hear(std::chrono::milliseconds written, Instant now) {
    // The transit time includes the offset between the two clocks.
    const auto way =
        std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch()) - written;
    if (now - rotated_at_ >= kMemory) {
      before_ = std::exchange(quickest_, way);
      rotated_at_ = now;
    }
    quickest_ = std::min(quickest_, way);
    return way - std::min(before_, quickest_);
  }

  // Notes that a batch has taken at most `most`. If it seems older, a clock has paused or drifted.
  void bound(std::chrono::milliseconds written, Duration most, Instant now) {
    const auto least =
        std::chrono::floor<std::chrono::milliseconds>((now - most).time_since_epoch()) - written;
    quickest_ = std::max(quickest_, least);
    before_ = std::max(before_, least);
  }

 private:
  static constexpr Duration kMemory = std::chrono::seconds(30);

  std::chrono::milliseconds quickest_ = std::chrono::milliseconds::max();
  // Fastest transit of the previous period.
  std::chrono::milliseconds before_ = std::chrono::milliseconds::max();
  Instant rotated_at_{};
};

}  // namespace godwit::shard_server
