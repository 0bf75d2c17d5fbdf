// A Rate does the arithmetic of a token bucket. The whole state of a bucket is the instant at which
// it is full again, so nothing has to refill it. The struct is a pure value.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/time.h"

namespace godwit::front {

struct Rate {
  // Clients that wait are woken at multiples of this time, so that each wakes its thread seldom.
  static constexpr Duration kStep = std::chrono::milliseconds(5);

  std::uint32_t per_second = 0;  // 0 sets no limit.
  std::uint32_t burst = 0;       // 0 stands for `per_second`.

  [[nodiscard]] bool is_set() const { return per_second != 0; }
  // Returns the time in which the bucket gains `count`.
  [[nodiscard]] Duration time_of(std::uint32_t count) const {
    return is_set() ? Duration(std::chrono::seconds(count)) / per_second : Duration::zero();
  }
  // Returns when `count` may be taken. More than the burst may be taken from a full bucket.
  [[nodiscard]] Instant due(Instant full_at, std::uint32_t count) const {
    // A smaller bucket would overflow while its client waits for the next step.
    const Duration size = std::max(time_of(burst != 0 ? burst : per_second), 2 * kStep);
    return full_at - (size - std::min(time_of(count), size));
  }
  // Returns the state of the bucket after `count` is taken. The bucket may go into debt.
  [[nodiscard]] Instant after(Instant full_at, std::uint32_t count, Instant now) const {
    return is_set() ? add_saturating(std::max(full_at, now), time_of(count)) : full_at;
  }
};

struct PublishRates {
  Rate messages;
  Rate bytes;
};

}  // namespace godwit::front
