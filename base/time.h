// Defines time for the pure rooms, which receive it as an argument and never read a clock.
//
// `Instant` counts from an unspecified origin. Production takes it from CLOCK_BOOTTIME, which keeps
// running while the machine sleeps (see P-7). Tests and the simulator set it themselves.
#pragma once

#include <chrono>
#include <cstdint>

namespace godwit {

// This type is only the tag of the time line. It has no now() on purpose.
struct MonotonicTimeLine {
  using duration = std::chrono::nanoseconds;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<MonotonicTimeLine>;
  static constexpr bool is_steady = true;
};

using Duration = std::chrono::nanoseconds;
using Instant = std::chrono::time_point<MonotonicTimeLine, Duration>;

// kNever is later than every real instant.
inline constexpr Instant kNever = Instant::max();

// The end of the year 9999, in milliseconds since 1970. No later date is read or written.
inline constexpr std::uint64_t kLastDateMilliseconds = 253'402'300'799'999;

// Clock is the port to the machine's clock; base/os and the test kit implement it. Thread: any.
class Clock {
 public:
  virtual ~Clock() = default;
  [[nodiscard]] virtual Instant now() const = 0;
};

// Returns `from + delay`, or kNever on overflow: a client's intervals can be 136 years long.
[[nodiscard]] constexpr Instant add_saturating(Instant from, Duration delay) {
  return kNever - from > delay ? from + delay : kNever;
}

}  // namespace godwit
