// SharedRandom lets all peer threads draw from one generator, which they do once for each dial.
//
// Thread: any.
#pragma once

#include <cstdint>
#include <mutex>

#include "base/random.h"

namespace godwit::peer {

class SharedRandom final : public Random {
 public:
  explicit SharedRandom(Random& random) : random_(random) {}

  [[nodiscard]] std::uint64_t next_u64() override {
    const std::lock_guard lock(mutex_);
    return random_.next_u64();
  }

 private:
  std::mutex mutex_;
  Random& random_;
};

}  // namespace godwit::peer
