// Remembers the Raft terms in which this node leads shards, to report why each leadership ended.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <optional>

#include "base/time.h"
#include "broker/shard_server/common/probe.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

class Terms {
 public:
  void begin(ShardId shard, raft::Term term) { led_[shard] = {term, Instant::min()}; }
  // Records that the leader has asked another replica to take over. The attempt ends at `until`.
  void hand_over(ShardId shard, Instant until) { led_[shard].handed_over_until = until; }

  // Ends the leadership of a replica that is now in `term`, and returns the reason. Returns nothing
  // if the replica did not lead.
  [[nodiscard]] std::optional<LeaderLoss> end(ShardId shard, raft::Term term, Instant now) {
    const auto led = led_.extract(shard);
    if (led.empty()) {
      return std::nullopt;
    }
    if (term == led.mapped().term) {
      return LeaderLoss::kNoQuorum;
    }
    return now < led.mapped().handed_over_until ? LeaderLoss::kHandedOver : LeaderLoss::kReplaced;
  }

 private:
  struct Led {
    raft::Term term;
    Instant handed_over_until;
  };
  std::map<ShardId, Led> led_;
};

}  // namespace godwit::shard_server
