// A Sampler picks about a hundred events a second from a stream of any rate, and all of a slower
// one. An event that is not picked costs one decrement. Each sample has the number of events that
// it stands for, so a short burst weighs as much in a histogram as it would if all were timed.
//
// Thread: its owner's. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <utility>

#include "base/time.h"

namespace godwit {

class Sampler {
 public:
  // Counts an event. If it returns true, the caller has to call `take`.
  [[nodiscard]] bool is_due() { return --left_ == 0; }
  // Returns the weight of the event, or 0 if it is no sample and is due only by `stop_at_all`.
  [[nodiscard]] std::uint32_t take(Instant now) {
    std::uint32_t weight = 0;
    if (passed_ += counted_from_; passed_ >= kStrides[stride_]) {
      weight = std::exchange(passed_, 0);
      adapt(now);
    }
    count_down();
    return weight;
  }

  // Makes every event due, for a caller that has more to do with them than to time them.
  void stop_at_all(bool stops) {
    stops_at_all_ = stops;
    passed_ += counted_from_ - left_;
    count_down();
  }
  // Begins anew after a pause, so that a stream that has become slow does not wait for a long
  // stride to end. The owner calls it once a turn.
  void look(Instant now) {
    if (now >= quiet_from_) [[unlikely]] {
      stride_ = 0;
      passed_ = 0;
      quiet_from_ = kNever;
      count_down();
    }
  }

 private:
  // Strides are primes, so that they keep no step with a pattern of batches or receivers.
  static constexpr std::array<std::uint32_t, 13> kStrides{1,   2,   5,   11,    23,    47,   97,
                                                          197, 397, 797, 1'597, 3'203, 6'421};
  static constexpr Duration kGapMin = std::chrono::milliseconds(5);
  static constexpr Duration kGapMax = std::chrono::milliseconds(20);
  static constexpr Duration kPause = std::chrono::milliseconds(500);

  void adapt(Instant now) {
    if (now < last_ + kGapMin && stride_ + 1 < kStrides.size()) {
      ++stride_;
    } else if (now > last_ + kGapMax && stride_ > 0) {
      --stride_;
    }
    last_ = now;
    quiet_from_ = stride_ == 0 ? kNever : now + kPause;
  }
  void count_down() { counted_from_ = left_ = stops_at_all_ ? 1 : kStrides[stride_] - passed_; }

  std::uint32_t left_ = 1;
  std::uint32_t counted_from_ = 1;  // `left_` has begun with this value.
  std::uint32_t passed_ = 0;        // So many events came between the last sample and then.
  std::size_t stride_ = 0;
  bool stops_at_all_ = false;
  Instant last_ = Instant::min();
  Instant quiet_from_ = kNever;
};

}  // namespace godwit
