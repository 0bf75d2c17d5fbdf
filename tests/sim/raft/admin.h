// The Admin operates the cluster. It adds and removes replicas, and replaces lost ones (amnesiac,
// or without their disk) under a new replica id (P-13).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "tests/sim/raft/node.h"

namespace godwit::sim {

class Admin {
 public:
  Admin(Surroundings& around, std::vector<std::unique_ptr<Node>>& nodes);

  // Creates the groups on their first voters.
  void found_groups();
  // Checks every group; it is called now and then.
  void look();
  // Stops making random membership changes.
  void calm_down() { calm_ = true; }

  // Marks this node's replica of `group` as lost for ever.
  void lose(NodeIndex node, raft::GroupId group);
  [[nodiscard]] bool lost(raft::ReplicaId replica) const { return lost_.contains(replica); }
  // Returns whether this node's replica may be lost without losing what a majority has.
  [[nodiscard]] bool may_lose(NodeIndex node, raft::GroupId group) const;
  // Returns whether the group can commit while this node is down.
  [[nodiscard]] bool can_spare(NodeIndex node, raft::GroupId group) const;
  [[nodiscard]] bool changing(raft::GroupId group) const;
  // Returns the live replica that considers itself leader in the newest term, or null.
  [[nodiscard]] Node* leader_of(raft::GroupId group) const;

 private:
  struct One {
    std::vector<NodeIndex> hosts;  // Nodes that were ordered to have a replica.
    std::map<NodeIndex, raft::ReplicaId> replicas;
    std::optional<raft::Configuration> target;
  };

  void look_at(raft::GroupId group, One& one);
  void clean_up(raft::GroupId group, One& one);
  void notice_amnesiacs(raft::GroupId group, const One& one);
  [[nodiscard]] std::optional<raft::Configuration> choose_target(raft::GroupId group, One& one);
  [[nodiscard]] raft::Member new_member(raft::GroupId group, One& one, NodeIndex node);
  [[nodiscard]] std::vector<NodeIndex> free_nodes(const One& one) const;

  Surroundings& around_;
  std::vector<std::unique_ptr<Node>>& nodes_;
  std::map<raft::GroupId, One> groups_;
  std::set<raft::ReplicaId> lost_;
  std::uint64_t next_replica_ = 1;
  bool calm_ = false;
};

}  // namespace godwit::sim
