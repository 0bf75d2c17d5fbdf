// Holds the status that each node publishes once a second, received directly or through other nodes
// (P-20). The status with the higher version wins, so the order of arrival does not matter.
//
// Two running nodes may not reach each other while a third reaches both. The third must then lead,
// or the clients of one of the two could not reach their sessions.
//
// No guarantee to clients depends on gossip. Owned by the shard server, used on its thread. Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "broker/records/peers/node_status.h"

namespace godwit::shard_server {

class Gossip {
 public:
  explicit Gossip(NodeId self) : self_(self) { add(self); }

  struct Member {
    records::NodeStatus status;      // Version 0 means that none has arrived yet.
    Instant heard = Instant::min();  // Arrival time of the newest status.
    std::optional<Instant> lost_at;  // Time since which this node cannot reach the member.
  };

  // Adds a node of the cluster. The status of any other node is ignored.
  void add(NodeId node) { members_[node].status.node = node; }
  void remove(NodeId node) { members_.erase(node); }
  // Sets the members that vote together, once for each different set that the groups have. Until
  // then all members vote.
  using Voters = std::vector<NodeId>;
  void set_voters(std::set<Voters> voters) { voters_ = std::move(voters); }
  [[nodiscard]] const std::map<NodeId, Member>& members() const { return members_; }

  // Records whether this node reaches `node`. The shard server calls it periodically.
  void see(NodeId node, bool is_reached, Instant now);
  // Sets this node's own status and gives it the next version.
  void say(records::NodeStatus status);
  // Takes a status, whichever node passed it on. Returns false if it is not new.
  bool hear(const records::NodeStatus& status, Instant now);
  // Returns all known statuses, to be sent to another node.
  [[nodiscard]] std::vector<records::NodeStatus> told() const;
  // Returns only this node's status, that of `node`, and those of the nodes that it does not reach.
  [[nodiscard]] std::vector<records::NodeStatus> lacked_by(NodeId node) const;

  // Returns a node that this one reaches and that reaches `node`, if one is known.
  [[nodiscard]] std::optional<NodeId> way_to(NodeId node) const;
  // Returns whether this node has failed to reach a running node for some seconds.
  [[nodiscard]] bool misses_somebody(Instant now) const;
  // Returns whether `node` reaches all running nodes, as far as is known here.
  [[nodiscard]] bool is_complete(NodeId node, Instant now) const;
  // Returns whether this node or any other reaches `node`.
  [[nodiscard]] bool runs(NodeId node, Instant now) const;
  // Returns whether some voters of a group lack disk space and the rest are not a majority that
  // could store published messages (P-6).
  [[nodiscard]] bool is_full(Instant now) const;
  // These ask the same of every group, and of one.
  [[nodiscard]] bool is_all_full(Instant now) const;
  [[nodiscard]] bool are_full(const Voters& some, Instant now) const;
  // Returns whether the other running nodes with disk space are a majority of every group.
  [[nodiscard]] bool others_have_space(Instant now) const;
  // Returns whether the voters for which `counts` holds are a majority of every group.
  [[nodiscard]] bool is_majority(const std::function<bool(NodeId)>& counts) const;
  // Returns whether `node` is a member that does not stop, wait for its disk or hold wills.
  [[nodiscard]] bool may_lead(NodeId node) const {
    const auto found = members_.find(node);
    return found != members_.end() && !found->second.status.is_leaving &&
           !found->second.status.waits_for_disk && !found->second.status.holds_wills;
  }

 private:
  [[nodiscard]] std::set<Voters> voters() const;
  // Returns whether `node` runs or became unreachable only a moment ago.
  [[nodiscard]] bool is_there(NodeId node, Instant now) const;
  [[nodiscard]] bool says_it_reaches(NodeId node, NodeId other) const;

  NodeId self_;
  std::map<NodeId, Member> members_;
  std::set<Voters> voters_;
};

}  // namespace godwit::shard_server
