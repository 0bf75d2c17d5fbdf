// RaftEvents takes what the driver of the Raft groups reports to the roles that act on it: new
// leaders, snapshots, reads, and the committed entries that no worker has applied.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>
#include <utility>

#include "broker/shard_server/server/apply/applier.h"
#include "broker/shard_server/server/leader_balancer.h"
#include "broker/shard_server/server/membership_driver.h"

namespace godwit::shard_server {

class RaftEvents final : public replica::StateMachine, public replica::Observer {
 public:
  // These need not be constructed before the first event.
  struct Needs {
    LocalShards& shards;
    ShardStorage& storage;
    AnswerRouter& router;
    LaneExchange& lanes;
    Performer& performer;
    Proposer& proposer;
    LeaseExchange& leases;
    MembershipDriver& members;
    LeaderBalancer& balancer;
    RetainedBarriers& barriers;
    OutlineExchange& outlines;
    Applier& applier;
  };

  explicit RaftEvents(const Needs& needs) : needs_(needs) {}

  // Returns whether a state or a role has changed since the last call.
  [[nodiscard]] bool take_changed() { return std::exchange(holdings_changed_, false); }
  void note_change() { holdings_changed_ = true; }

  // StateMachine.
  void apply(raft::GroupId group, const raft::Entry& entry,
             const raft::Configuration& configuration) override;
  raft::LogIndex durable(raft::GroupId group) override;
  std::optional<raft::InstallSnapshot> snapshot(raft::GroupId group) override;
  void install(raft::GroupId group, const raft::InstallSnapshot& snapshot) override;
  // Observer.
  void role_changed(raft::GroupId group, const raft::RoleChange& change) override;
  void read_ready(raft::GroupId group, raft::ReadToken token) override;
  void read_lost(raft::GroupId group, raft::ReadToken token) override;

 private:
  Needs needs_;
  bool holdings_changed_ = false;
};

}  // namespace godwit::shard_server
