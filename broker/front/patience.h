// Learns how long clients are willing to wait, from those that hang up at the head of a queue.
//
// A queue that is served in order and is longer than its clients' timeout serves nobody: each
// client's turn comes just as it gives up. So when many hang up at the head, the queue sends away
// a few for each that have waited nearly as long, and serves the ones that still have time.
//
// Thread: its queue's. Pure.
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/time.h"

namespace godwit::front {

class Patience {
 public:
  // Clients that hang up on purpose cannot push the limit below `least`.
  explicit Patience(Duration least) : least_(least) {}

  void served() { hang_ups_ -= hang_ups_ * kWeight; }
  void hung_up(Duration waited, Instant now) {
    hang_ups_ += (1 - hang_ups_) * kWeight;
    if (hang_ups_ > kManyHangUps && waited >= least_) {
      limit_ = std::max(least_, waited * 3 / 4);
      to_send_away_ = (now < learned_at_ + kRemembered ? to_send_away_ : 0) + kSentAwayForEach;
      learned_at_ = now;
    }
  }

  // Returns Duration::max() while clients show no impatience.
  [[nodiscard]] Duration limit(Instant now) const {
    return now < learned_at_ + kRemembered ? limit_ : Duration::max();
  }
  // Decides about the client at the head of the queue.
  [[nodiscard]] bool sends_away(Duration waited, Instant now) {
    const bool is_too_late = to_send_away_ > 0 && waited > limit(now);
    to_send_away_ -= is_too_late ? 1 : 0;
    return is_too_late;
  }

 private:
  static constexpr double kWeight = 1.0 / 64;
  static constexpr double kManyHangUps = 1.0 / 4;
  static constexpr Duration kRemembered = std::chrono::seconds(5);
  // In a storm all have waited equally long, and a gateway that fails must not cost all their turn.
  static constexpr std::size_t kSentAwayForEach = 8;

  const Duration least_;
  double hang_ups_ = 0;  // This is their share among the last clients that left the head.
  Duration limit_{};
  std::size_t to_send_away_ = 0;
  Instant learned_at_ = Instant::min();
};

}  // namespace godwit::front
