// After a beat, the leaders of a node wait a moment for the other nodes that have lately sent on
// the beat. Their messages then share one entry.
//
// Owned by the proposer. Pure.
#pragma once

#include <algorithm>
#include <map>

#include "base/ids.h"
#include "base/time.h"

namespace godwit::shard_server {

class Gathering {
 public:
  static constexpr Duration kWaitMax = std::chrono::milliseconds(2);

  // Notes that messages have come on the beat from a node, which may be this one.
  void hear(NodeId node, Instant now) {
    if (now > begun_ + 2 * kWaitMax) {
      begun_ = now;
      std::erase_if(heard_, [&](const auto& one) { return now > one.second + kMemory; });
    }
    heard_[node] = now;
    const bool lacks_one =
        std::ranges::any_of(heard_, [&](const auto& one) { return one.second < begun_; });
    ends_ = lacks_one ? begun_ + kWaitMax : Instant::min();
  }
  [[nodiscard]] Instant ends() const { return ends_; }

 private:
  static constexpr Duration kMemory = std::chrono::milliseconds(500);

  std::map<NodeId, Instant> heard_;
  Instant begun_ = Instant::min();
  Instant ends_ = Instant::min();
};

}  // namespace godwit::shard_server
