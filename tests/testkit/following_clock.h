// A clock that shows an instant which its owner sets.
#pragma once

#include "base/time.h"

namespace godwit::testkit {

class FollowingClock final : public Clock {
 public:
  explicit FollowingClock(const Instant& now) : now_(now) {}
  [[nodiscard]] Instant now() const override { return now_; }

 private:
  const Instant& now_;
};

}  // namespace godwit::testkit
