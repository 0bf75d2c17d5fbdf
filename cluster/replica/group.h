// A Group is one replica: its Raft core and the driver's data about it. That data is the applied
// index, reads that wait for that index, messages that wait for the disk, and addresses of peers.
//
// The driver owns the group and uses it on the driver's thread.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "cluster/raft/raft.h"
#include "cluster/replica/disk/log_size.h"
#include "cluster/replica/ports/state_machine.h"

namespace godwit::replica {

class Group {
 public:
  Group(const raft::Setup& setup, Instant now);

  raft::Raft raft;
  const raft::GroupId id;
  const raft::ReplicaId replica;

  // Hands committed entries to the state machine.
  void apply(EntryReceiver& machine, const std::vector<raft::Entry>& committed);
  [[nodiscard]] raft::LogIndex applied() const { return applied_; }
  [[nodiscard]] const raft::Configuration& applied_configuration() const { return configuration_; }

  void await_read(raft::ReadState read) { reads_.push_back(read); }
  // Removes and returns the oldest read if its index is applied.
  [[nodiscard]] std::optional<raft::ReadToken> take_read();

  // The snapshot and messages that wait for one write. They are taken in order as writes finish.
  struct Waiting {
    raft::PersistNumber number;
    std::optional<raft::InstallSnapshot> snapshot;
    std::vector<raft::Message> messages;
  };
  void await_write(Waiting waiting) { waiting_.push_back(std::move(waiting)); }
  [[nodiscard]] Waiting take_written(raft::PersistNumber number);
  // Records that a snapshot has replaced the state of the state machine.
  void installed(const raft::SnapshotMeta& meta);

  // Records that a snapshot up to `last` is being sent to a follower. The entries after `last` stay
  // in the log until the follower has them or the transfer fails.
  void hold_log(raft::ReplicaId follower, raft::LogIndex last);
  void release_log(raft::ReplicaId follower);
  // Returns the highest index up to `wanted` that is not held for a follower. The hold ends for a
  // follower that is more than `held_max` entries behind.
  [[nodiscard]] raft::LogIndex compactable(raft::LogIndex wanted, std::uint64_t held_max);

  // Returns null if this replica is not the leader of `follower`.
  [[nodiscard]] const raft::Progress* peer_of(raft::ReplicaId follower) const;

  // Records a sender's node, so that replies also reach replicas outside the current configuration.
  void note_address(raft::ReplicaId replica_there, NodeId node);
  [[nodiscard]] std::optional<NodeId> address_of(raft::ReplicaId replica_there) const;

  std::size_t timer = 0;      // The place of the group in the driver's timers.
  bool dirty = false;         // The group is queued for the end of the turn.
  raft::LogIndex apply_goal;  // The group keeps its place in that queue up to this index.
  bool has_begun = false;     // Driver::apply_early has served the group in this turn.
  raft::LogPosition marked;   // Last position reported to the end marker.
  raft::LogIndex compacted;   // Last index removed from the log.
  LogSize log_size;           // Size of the applied part of the log.

 private:
  struct Address {
    raft::ReplicaId replica;
    NodeId node;
  };
  struct Held {
    raft::ReplicaId follower;
    raft::LogIndex last;  // Last index in the follower's snapshot.
  };

  raft::LogIndex applied_;
  raft::Configuration configuration_;  // Configuration at `applied_`.
  std::deque<raft::ReadState> reads_;
  std::deque<Waiting> waiting_;
  std::vector<Held> held_;
  std::vector<Address> addresses_;  // At most kAddressesMax; the oldest is dropped first.
};

}  // namespace godwit::replica
