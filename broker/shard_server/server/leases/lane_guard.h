// Below feature level 4, the LaneGuard keeps a client's waiting publishes from arriving after those
// that it sends at another node (P-22). It goes by this node's clock, and cannot stop what is sent
// already. It retires once the cluster has cutoffs (P-27) and no lease is stale.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>
#include <vector>

#include "broker/shard_server/common/leases.h"
#include "broker/shard_server/server/answer_router.h"

namespace godwit::shard_server {

class LaneGuard {
 public:
  LaneGuard(LocalShards& shards, Leases& held, AnswerRouter& router)
      : shards_(shards), held_(held), router_(router) {}

  [[nodiscard]] bool is_retired() const { return is_retired_; }
  // Suspends the lanes that have publishes under a stale lease, and gives up those of lost
  // sessions. Call it first in each turn.
  void look(Instant now);
  // Does so for a publish that is about to enter its lane.
  void guard(Lane& lane, const Publish& publish) const {
    if (!stale_.empty() && is_under_stale_lease(publish.record)) {
      lane.set_suspended(true);
    }
  }
  // Refuses the waiting publishes of the clients of these shards, of one front or of all.
  void give_up(const std::vector<ShardId>& lost, std::optional<ThreadIndex> of_front);
  // Returns true for a publish that `give_up` would have refused, had its front not stalled.
  [[nodiscard]] bool is_outlived(const Publish& publish) const {
    return !is_retired_ && held_.is_outlived(publish, shards_.size());
  }

 private:
  static constexpr Duration kInterval = std::chrono::milliseconds(100);

  [[nodiscard]] bool is_under_stale_lease(std::string_view record) const;

  LocalShards& shards_;
  Leases& held_;
  AnswerRouter& router_;
  std::vector<bool> stale_;             // By shard; empty while no lease is stale.
  Instant next_look_ = Instant::min();  // Suspended lanes are searched again then.
  bool is_retired_ = false;
};

}  // namespace godwit::shard_server
