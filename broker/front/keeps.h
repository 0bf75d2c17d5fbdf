// Retained messages that have left this front and that their shards do not keep yet (P-10): of
// several nodes all, of one alone those at QoS 2.
//
// A publish may be routed before a subscription is known here, and kept after its subscriber has
// read what is retained: then it would come neither way. So this front says that it knows a route
// only when everything that it has routed without it is kept:
//
//   publish ── begin ──► shard of its topic ──► end
//   new route ── then ────────────────────────────┴──► "known here" ──► SUBACK, and the read
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "base/time.h"
#include "broker/front/shard_link.h"
#include "broker/front/when_done.h"

namespace godwit::front {

class Keeps {
 public:
  struct Keep {
    ShardWaiter waiter;  // Who waits for it.
    Instant routed;
  };

  // Returns its number.
  std::uint64_t begin(const Keep& keep);
  // It is kept, or nobody will ever know.
  Keep end(std::uint64_t number);

  // Calls it when all are kept that have begun by now; at once if there are none.
  void then(std::function<void()> next);
  [[nodiscard]] bool empty() const { return under_way_.empty(); }

 private:
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, Keep> under_way_;
  WhenDone waiting_;
};

}  // namespace godwit::front
