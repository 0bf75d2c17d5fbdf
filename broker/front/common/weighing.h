// Keeps `godwit_subscription_bytes` correct. Code that changes the topic index or the routes holds
// a Weighing during the change. The Weighing adds the difference in size to the metric.
// Subscriptions share topic levels, so the bytes of a level are subtracted when its last
// subscription ends, whichever subscription added them.
#pragma once

#include <cstddef>
#include <cstdint>

#include "broker/front/common/probe.h"

namespace godwit::front {

// `Structure` must have a method bytes().
template <class Structure>
class Weighing {
 public:
  Weighing(const Structure& structure, FrontProbe& probe)
      : structure_(&structure), probe_(&probe), before_(structure.bytes()) {}
  Weighing(const Weighing&) = delete;
  Weighing& operator=(const Weighing&) = delete;
  ~Weighing() {
    probe_->subscription_bytes_changed(static_cast<std::int64_t>(structure_->bytes()) -
                                       static_cast<std::int64_t>(before_));
  }

 private:
  const Structure* structure_;
  FrontProbe* probe_;
  std::size_t before_;
};

}  // namespace godwit::front
