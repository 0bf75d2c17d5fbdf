// The MembershipDriver connects this node's membership (cluster/membership) to its disk, its Raft
// groups and the other nodes (docs/internals/membership.md). It has three tasks:
//
// - It writes the node's record, and makes the replicas that the placement gives to this process.
//   In a spread cluster the same write drops those that the placement no longer names.
// - If this node leads the meta group, it proposes what the plan decides.
// - It moves each group that this node leads one step towards its placement.
//
// Owned by the shard server, used on its thread. A node that is alone does not start it. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/shard_server/members/former_members.h"
#include "broker/shard_server/members/member_probe.h"
#include "broker/shard_server/members/stored_member.h"
#include "broker/shard_server/peers/peer_nodes.h"
#include "broker/shard_server/server/answer_router.h"
#include "broker/shard_server/server/leading/proposer.h"
#include "broker/shard_server/server/leases/lease_exchange.h"
#include "broker/shard_server/server/local_shards.h"
#include "broker/shard_server/server/storage/shard_storage.h"
#include "cluster/membership/membership.h"
#include "cluster/membership/voters/next_configuration.h"

namespace godwit::shard_server {

// The streams to the process that answers under an address.
struct PeerLink {
  membership::Address address;
  NodeId to;  // Sends use this id. It is the node's own only if that node is a member.
  membership::ProcessId process{};
  bool knows_verdicts = true;  // See LeaderRules::writes_verdicts.
  bool has_meta_group = true;
  bool allows_early_election = true;  // See raft::Raft::lost.
};

class MembershipDriver {
 public:
  struct Needs {
    LocalShards& shards;
    PeerNodes& peers;
    ShardStorage& storage;
    AnswerRouter& router;
    Proposer& proposer;
    LeaseExchange& leases;
    Random& random;
  };

  MembershipDriver(const Needs& needs, MetricSheet& metrics) : needs_(needs), probe_(metrics) {}

  // Call it once, before the first turn. If the stored state of `meta` is damaged, the replica is
  // left out and `meta.damage` says why. An edge node has an empty record, and ignores `meta`.
  void start(const membership::Self& self, membership::Record record, FoundReplica& meta);

  // --- other nodes -----------------------------------------------------------------------------

  void connected(const PeerLink& link);
  void disconnected(const membership::Address& address, membership::Contact why);
  void hear(const membership::Address& from, const membership::ProcessId& process,
            membership::Report report);
  // Notes that something which was sent to `node` may be lost.
  void unreachable(NodeId node);
  // Hands a group to another leader, because this node cannot read the snapshot that it must send.
  void cannot_send(raft::GroupId group);

  // --- the operator ----------------------------------------------------------------------------

  void ask_for(const membership::Removal& removal);
  void ask_for_level();
  // See Membership::ask_for_copies.
  void ask_for_copies(std::size_t copies);
  // See Membership::promise_level.
  void promise_level(std::uint32_t level);
  void store_route_epochs(Bytes epochs) {
    membership_->store_route_epochs(std::move(epochs));
    wake();
  }
  // Asks the cluster to move this node's votes, because it stops.
  void leave();

  // --- the turn --------------------------------------------------------------------------------

  // Makes the next turn look, because a group has a new leader, configuration or state.
  void wake() { next_look_ = Instant::min(); }
  // Notes that the commit thread has written the last change.
  void written();
  // Call it in each turn. It acts once a second, and more often during a change.
  void look(Instant now);
  [[nodiscard]] Instant next_deadline() const;

  // --- queries ---------------------------------------------------------------------------------

  // Returns false for an applicant, and for a node that was replaced. Its groups must not run.
  [[nodiscard]] bool takes_part() const { return takes_part_; }
  // Returns the feature level with which the store has to be marked, or 0. The owner does that
  // before it passes any further work to the disk.
  [[nodiscard]] std::uint32_t level_to_mark() const {
    return membership_ ? membership_->level_to_mark() : 0;
  }
  // Returns whether a member has reported a replica that is missing or new. It may be this node.
  // In a spread cluster a replica that arrives by a move does not count.
  [[nodiscard]] bool is_incomplete(NodeId node) const;
  // Returns whether the shards should have this node as a witness: every storage node, or among
  // more than five the voters of the meta group.
  [[nodiscard]] bool should_witness(NodeId node) const;
  // Returns whether the stored state has given this id, and no longer has it.
  [[nodiscard]] bool is_former(NodeId node) const;
  // Returns whether every member had stored such a state at least kOwnerLease ago. It stays true.
  [[nodiscard]] bool is_shut_out(NodeId node) const { return formers_.is_shut_out(node); }
  // Returns whether this node, which leaves, has to go on for now because votes are moving.
  [[nodiscard]] bool is_needed() const { return is_needed_; }
  // Returns whether this node is being removed and has no votes left. It has to stop then.
  [[nodiscard]] bool has_retired() const { return has_retired_; }
  // Returns whether this process has had an amnesiac replica (P-13). The answer stays after the
  // replica is renewed, which may take only milliseconds.
  [[nodiscard]] bool was_cast_out() const { return was_cast_out_; }
  // Returns a time until which the replica here has applied all that was acknowledged. It speaks of
  // the outline instead while LocalShards::current is null.
  [[nodiscard]] Instant has_all_until(ShardId shard) const {
    return needs_.leases.has_all_until(shard);
  }
  // Returns the node that should lead the shard.
  [[nodiscard]] NodeId home_of(ShardId shard) const { return homes_.at(group_of(shard).value()); }
  // Returns the group as its leader sees it. The group must be led here.
  [[nodiscard]] membership::LedGroup led(raft::GroupId group) const;
  // Returns what the cluster waits for, unless that wait is still a normal part of a change.
  [[nodiscard]] const std::optional<membership::Wait>& wait() const { return lasting_wait_; }
  [[nodiscard]] const membership::Membership& membership() const { return membership_.value(); }

 private:
  [[nodiscard]] membership::LocalReplica local_replica(raft::GroupId group) const;
  // See membership::Report::lagging.
  [[nodiscard]] bool lags(const replica::Group& group) const;
  void write(membership::Change change);
  // Makes the other roles exchange messages with the members that the record names.
  void follow_record();
  void tell_acquaintances(bool has_new_record);
  void propose(const membership::State& next);
  // Returns whether a group that is led here differs from its placement.
  bool reconcile();
  void note(const membership::Peers& peers);
  void note(const std::optional<membership::Wait>& wait, Instant now);

  Needs needs_;
  MemberProbe probe_;
  FormerMembers formers_{kOwnerLease};
  std::optional<membership::Membership> membership_;
  std::map<membership::Address, PeerLink> links_;
  std::vector<membership::Address> dialed_;
  std::vector<NodeId> homes_;  // By group.
  std::optional<membership::Change> writing_;
  bool takes_part_ = true;
  std::vector<NodeId> incomplete_;
  bool has_moves_ = false;  // The stored state has replicas that are still to move.
  std::optional<Instant> leaves_since_;
  bool is_needed_ = false;
  bool has_retired_ = false;
  bool was_cast_out_ = false;
  std::optional<membership::Wait> wait_;
  Instant waits_since_;
  std::optional<membership::Wait> lasting_wait_;
  bool is_changing_ = false;
  Instant next_look_ = Instant::min();
};

}  // namespace godwit::shard_server
