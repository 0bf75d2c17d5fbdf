// These statements about members and replicas must hold at every moment, over all disks of a run:
//
// - A foundation names three disks, and at most one foundation gets a second member.
// - A disk never changes its foundation, and a node id stays with one disk.
// - A version of the state has one content, and below level 3 at most five nodes.
// - Fewer than three nodes stay only if an operator has agreed to that.
// - No node or replica is dropped while a group counts on its vote.
// - A state leaves a former voter out only when all its successors have applied the change.
// - No replica is made twice under one id (P-13), and none votes before it has entries.
// - Among three nodes, a ready one has all its votes, and no replica is given up while another
// lags.
#pragma once

#include <map>
#include <set>

#include "tests/sim/cluster/nodes/machine.h"

namespace godwit::cluster_sim {

// Each function that looks returns the violation; empty means none.
class MemberInvariants {
 public:
  explicit MemberInvariants(const Plan& plan) : stays_three_(plan.nodes == 3 && plan.room == 3) {}

  // Call it whenever a node that takes part has worked.
  [[nodiscard]] std::string look(const Machine& machine, Instant now);
  // Call it before a node writes a change of its record.
  [[nodiscard]] std::string look_at_drops(const Machine& machine);
  void allow_fewer_than_three() {
    may_be_few_ = true;
    stays_three_ = false;
  }

  // Returns the newest state of the foundation that has two members, or null if there is none.
  [[nodiscard]] const membership::State* newest() const { return newest_; }
  [[nodiscard]] const membership::Node* member_at(std::size_t place) const {
    return newest_ == nullptr ? nullptr : newest_->find(shard_server::address_at(place));
  }
  // It goes by the newest configurations that any replica has applied.
  [[nodiscard]] std::size_t votes_of(NodeId node) const;
  [[nodiscard]] std::size_t shard_replicas_made() const;

 private:
  using Founding = std::pair<std::uint64_t, membership::DiskId>;
  using ReplicaName = std::pair<raft::GroupId, raft::ReplicaId>;
  struct Group {
    raft::LogIndex applied;
    raft::Configuration configuration;
    std::map<Instant, raft::LogIndex> applied_at{{Instant(), raft::LogIndex()}};
  };
  struct Replica {
    raft::LogIndex durable;                         // The most that it has had.
    std::vector<std::vector<raft::Member>> voters;  // Of each configuration that it has applied.
  };

  [[nodiscard]] std::string look_at_replica(const Machine& machine, const replica::Group& one,
                                            Instant now);
  [[nodiscard]] std::string look_at_record(const Machine& machine, const Founding& founding);
  [[nodiscard]] std::string look_at_step(const membership::State& former,
                                         const membership::State& next);
  [[nodiscard]] std::string look_at_proposal(const Machine& machine, Instant now);

  bool stays_three_;
  bool may_be_few_ = false;
  const membership::State* newest_ = nullptr;
  std::map<Founding, std::map<std::uint64_t, membership::State>> states_;
  std::map<Founding, std::set<membership::DiskId>> members_;
  std::map<membership::DiskId, std::pair<Founding, std::uint64_t>> seen_;  // With the version.
  std::map<std::pair<Founding, NodeId>, membership::DiskId> disks_;
  std::set<std::pair<Founding, ReplicaName>> made_;
  std::map<raft::GroupId, Group> groups_;
  std::map<ReplicaName, Replica> replicas_;
  std::map<std::size_t, raft::LogPosition> proposed_;  // The end of a meta leader's log, by place.
};

}  // namespace godwit::cluster_sim
