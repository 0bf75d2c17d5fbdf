// Pauses chooses the time between two attempts to reach a target. The class is pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/time.h"

namespace godwit::connector {

class Pauses {
 public:
  static constexpr Duration kFirst = std::chrono::milliseconds(250);

  struct Failure {
    bool is_lasting = false;
    bool has_worked = false;  // The attempt has carried a message, or was up for a long time.
  };

  explicit Pauses(Duration longest) : longest_(longest) {}

  // Each pause is twice the last. `random` takes up to a quarter off, so that the connectors of one
  // target do not all come back at once.
  [[nodiscard]] Duration after(Failure failure, std::uint64_t random) {
    last_ = std::min(longest_, failure.has_worked ? kFirst : std::max(kFirst, 2 * last_));
    const Duration pause = failure.is_lasting ? longest_ : last_;
    return pause - pause / 100 * static_cast<std::int64_t>(random % 26);
  }

 private:
  const Duration longest_;
  Duration last_{};
};

}  // namespace godwit::connector
