// PerSecond lets a number of events pass in each second. A second begins with its first event.
//
// Thread: its owner's. Pure.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace godwit {

class PerSecond {
 public:
  explicit PerSecond(std::uint32_t events_max) : events_max_(events_max) {}

  [[nodiscard]] bool admit(Instant now) {
    if (now >= second_ends_) {
      second_ends_ = now + std::chrono::seconds(1);
      admitted_ = 0;
    }
    if (admitted_ >= events_max_) {
      return false;
    }
    ++admitted_;
    return true;
  }

 private:
  const std::uint32_t events_max_;
  Instant second_ends_;
  std::uint32_t admitted_ = 0;
};

}  // namespace godwit
