// Converts a deadline to a timeout for poll(2).
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.h"

namespace godwit::net {

// Returns milliseconds, rounded up so that the caller does not wake just before the deadline, or -1
// for kNever. The result is at most a minute, since a needless wake-up does no harm.
[[nodiscard]] inline int poll_timeout(Instant now, Instant deadline) {
  constexpr std::chrono::milliseconds kMax = std::chrono::minutes(1);
  if (deadline == kNever) {
    return -1;
  }
  if (deadline <= now) {
    return 0;
  }
  const Duration left = std::min<Duration>(deadline - now, kMax);
  return static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(left).count());
}

}  // namespace godwit::net
