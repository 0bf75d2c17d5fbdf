// Learns how long clients are willing to wait, from the clients that disconnect at the head of a
// queue.
//
// A first-in, first-out queue whose wait exceeds its clients' timeout serves no client: each client
// reaches the head just as it gives up. So when many clients disconnect at the head, each
// disconnect makes the queue reject a few clients that have waited nearly as long. The queue then
// serves the clients that still have time.
//
// Thread: the queue's. Pure.
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/time.h"

namespace godwit::front {

class Patience {
 public:
  // Clients that disconnect on purpose cannot push the limit below `least`.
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

  // Returns the longest useful wait, or Duration::max() while clients show no impatience.
  [[nodiscard]] Duration limit(Instant now) const {
    return now < learned_at_ + kRemembered ? limit_ : Duration::max();
  }
  // Returns true if the client at the head of the queue is to be rejected.
  [[nodiscard]] bool sends_away(Duration waited, Instant now) {
    const bool is_too_late = to_send_away_ > 0 && waited > limit(now);
    to_send_away_ -= is_too_late ? 1 : 0;
    return is_too_late;
  }

 private:
  static constexpr double kWeight = 1.0 / 64;
  static constexpr double kManyHangUps = 1.0 / 4;
  static constexpr Duration kRemembered = std::chrono::seconds(5);
  // Limits the rejections for each disconnect. In a connection storm all clients have waited
  // equally long, and one failing gateway must not get them all rejected.
  static constexpr std::size_t kSentAwayForEach = 8;

  const Duration least_;
  double hang_ups_ = 0;  // Fraction of the recent clients at the head that have disconnected.
  Duration limit_{};
  std::size_t to_send_away_ = 0;
  Instant learned_at_ = Instant::min();
};

}  // namespace godwit::front
