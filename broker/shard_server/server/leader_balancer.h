// The LeaderBalancer decides which node leads which shard. Leadership is spread over all nodes,
// transferred before a node stops or loses its vote, and kept on nodes that reach all others
// (P-20). The last rule also holds for the leader of the meta group.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>

#include "broker/shard_server/leader/terms.h"
#include "broker/shard_server/peers/peer_nodes.h"
#include "broker/shard_server/server/local_shards.h"
#include "broker/shard_server/server/membership_driver.h"

namespace godwit::shard_server {

class LeaderBalancer {
 public:
  LeaderBalancer(LocalShards& shards, PeerNodes& peers, const MembershipDriver& members,
                 Probe& probe)
      : shards_(shards), peers_(peers), members_(members), probe_(probe) {}

  // Counts a leadership that has ended, with its reason, and notes one that begins.
  void role_changed(ShardId shard, const raft::RoleChange& change);
  // Publishes this node's status, and transfers the leaderships that another node should have.
  // Call it in each turn; it acts ten times a second.
  void look(Instant now);
  // Makes this node give up all its leaderships.
  void leave();
  // A node that holds wills leads only the shards for which no other node is fit.
  void set_holds_wills(bool holds) { holds_wills_ = holds; }
  // Returns whether a shard that is led here has a successor that should lead it.
  [[nodiscard]] bool has_to_hand_over() const;

 private:
  void say_status(Instant now);
  void keep_meta_leader_in_reach(Instant now);
  // Returns whether the member could take over a group that is led here.
  [[nodiscard]] bool may_succeed(const raft::Raft& core, const membership::LedGroup& group,
                                 const raft::Member& member) const;
  // Returns whether this node stops, or is to lose its vote in a shard that it leads.
  [[nodiscard]] bool has_to_go(const LocalShard& local) const;
  // Returns the replica that should lead the shard instead of this node, if any.
  [[nodiscard]] std::optional<raft::ReplicaId> successor(LocalShard& local) const;
  [[nodiscard]] bool waits_for_disk(Instant now) const;

  LocalShards& shards_;
  PeerNodes& peers_;
  const MembershipDriver& members_;
  Probe& probe_;
  Terms terms_;
  Instant next_look_ = Instant::min();
  Instant next_hand_over_ = Instant::min();
  bool leaving_ = false;
  bool holds_wills_ = false;
};

}  // namespace godwit::shard_server
