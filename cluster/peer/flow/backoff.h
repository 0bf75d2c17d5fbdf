// The wait before the next dial doubles after each failure, up to a limit. Half of the wait is
// random, so that nodes do not dial at the same time. The class is pure, and its owner's thread
// uses it.
#pragma once

#include <algorithm>

#include "base/random.h"
#include "base/time.h"

namespace godwit::peer {

class Backoff {
 public:
  Backoff(Duration first, Duration longest) : first_(first), longest_(longest), next_(first) {}

  [[nodiscard]] Duration next(Random& random) {
    const Duration half = next_ / 2;
    next_ = std::min(2 * next_, longest_);
    const auto span = static_cast<std::uint64_t>(half.count()) + 1;
    return half + Duration(static_cast<Duration::rep>(random.next_u64() % span));
  }
  void reset() { next_ = first_; }

 private:
  const Duration first_;
  const Duration longest_;
  Duration next_;
};

}  // namespace godwit::peer
