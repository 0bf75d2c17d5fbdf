// PendingRetained tracks retained messages that have left this front and that their shards have not
// stored yet (P-10). In a cluster it tracks all of them. On a single node it tracks only the QoS 2
// publishes and the wills of sessions in shards.
//
// A publish may be routed before a subscription is known here, and stored after the subscriber has
// read the retained messages. The subscriber would then miss it on both paths. So this front
// confirms a route only when everything that it has routed without that route is stored:
//
//   publish ── begin ──► shard of its topic ──► end
//   new route ── then ────────────────────────────┴──► "known here" ──► SUBACK, and the read
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>

#include "base/time.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/shards/when_done.h"

namespace godwit::front {

class PendingRetained {
 public:
  struct Write {
    ShardWaiter waiter;  // The party that waits until the message is stored.
    Instant routed;
    bool is_versioned = false;  // Its topic's leader adds receivers, so no route waits for it.
  };

  // Starts to track a message and returns its number.
  std::uint64_t begin(const Write& write);
  // Stops tracking a message: it is stored, or its outcome will never be known.
  Write end(std::uint64_t number);

  // Calls `next` when the messages without a version that are tracked now have ended, or at once.
  void then(std::function<void()> next);
  [[nodiscard]] bool empty() const { return unversioned_.empty(); }
  // Waits for those with a version too.
  void then_all(std::function<void()> next);

 private:
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, Write> under_way_;
  std::set<std::uint64_t> unversioned_;
  WhenDone waiting_;
  WhenDone waiting_for_all_;
};

}  // namespace godwit::front
