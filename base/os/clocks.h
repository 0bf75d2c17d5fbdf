// Implements the clock interfaces with the machine's clocks.
#pragma once

#include <chrono>
#include <cstdint>

#include "base/time.h"

namespace godwit::os {

// Reads CLOCK_BOOTTIME, which keeps running while the machine is suspended (P-7). Thread: any.
class BootClock final : public Clock {
 public:
  [[nodiscard]] Instant now() const override;
};

// Gives the time of day, for the log and for NodeTime. Thread: any.
class WallClock {
 public:
  virtual ~WallClock() = default;
  [[nodiscard]] virtual std::chrono::system_clock::time_point now() const = 0;
  [[nodiscard]] std::uint64_t milliseconds_since_1970() const {
    return static_cast<std::uint64_t>(now().time_since_epoch() / std::chrono::milliseconds(1));
  }
};

class SystemWallClock final : public WallClock {
 public:
  [[nodiscard]] std::chrono::system_clock::time_point now() const override;
};

// Returns the CPU time that the calling thread has used.
[[nodiscard]] std::chrono::nanoseconds thread_time();

}  // namespace godwit::os
