// StateMachine is the port to the state that the log replicates.
#pragma once

#include <optional>

#include "cluster/raft/types/entry.h"
#include "cluster/raft/types/message.h"
#include "cluster/raft/types/ready.h"

namespace godwit::replica {

// An EntryReceiver takes committed entries, on the thread that has their group at present.
class EntryReceiver {
 public:
  virtual ~EntryReceiver() = default;

  // Applies the next entry; each comes once and in order. Entries of all kinds come, because each
  // advances the applied index. `configuration` is in force from this entry on, and must be stored
  // with every durable state and snapshot.
  virtual void apply(raft::GroupId group, const raft::Entry& entry,
                     const raft::Configuration& configuration) = 0;
};

// One StateMachine serves all groups of a driver, and is called on the driver's thread.
class StateMachine : public EntryReceiver {
 public:
  // Returns the applied index of the state that would survive a crash.
  virtual raft::LogIndex durable(raft::GroupId group) = 0;
  // Returns the state to send to a peer that lags, or nothing if there is no such state yet.
  virtual std::optional<raft::InstallSnapshot> snapshot(raft::GroupId group) = 0;
  // Replaces the state with this snapshot, which the store has made durable.
  virtual void install(raft::GroupId group, const raft::InstallSnapshot& snapshot) = 0;
};

// Observer tells the node about role changes and reads. Thread: the shard thread.
class Observer {
 public:
  virtual ~Observer() = default;
  virtual void role_changed(raft::GroupId group, const raft::RoleChange& change) = 0;
  // Reports that this read is linearizable if it is answered from the state machine now.
  virtual void read_ready(raft::GroupId group, raft::ReadToken token) = 0;
  virtual void read_lost(raft::GroupId group, raft::ReadToken token) = 0;
};

}  // namespace godwit::replica
