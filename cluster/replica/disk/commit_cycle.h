// The commit cycle of a node (P-15) writes the changes of all groups as one batch, with at most one
// sync.
//
//   shard threads ── CommitWork ──► CommitCycle::run ──► one Batch ──► Store::write(sync)
//                ◄── it is done ──
//
// A cycle is synced only for log records and hard state. Applied state and truncations join that
// batch, or are written unsynced when there is nothing else: if a power loss drops them, they can
// be rebuilt from the log. Acknowledgements are sent after the cycle ends.
//
// The state in a peer's snapshot is first staged under its own generation, where its rows are not
// read. The write that carries its InstallSnapshot makes these rows the current state, in one
// synced batch with the new start of the log.
//
// The class is pure: the application owns the thread that runs the cycle and its input queue.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "cluster/replica/disk/recovery.h"
#include "cluster/replica/ports/log_store.h"
#include "storage/marker_store.h"
#include "storage/store.h"

namespace godwit::replica {

// The changed rows of a state machine that has applied the log up to `applied`.
struct StateWrite {
  raft::GroupId group;
  std::uint32_t generation = 0;  // State generation; `applied` is ignored if it was replaced.
  raft::SnapshotMeta applied;
  const storage::Batch* rows = nullptr;  // The overlay owns the rows until they are written.
};

// Changes to rows that are not read: their state is still arriving or has been discarded.
struct StagedRows {
  raft::GroupId group;
  storage::Batch rows;
};

// Once the rows of a snapshot are staged, the core and the log store pass on only their generation,
// as the snapshot's data. These functions encode and decode it.
[[nodiscard]] raft::Payload name_generation(std::uint32_t generation);
[[nodiscard]] std::uint32_t generation_of(const raft::InstallSnapshot& snapshot);

struct Compaction {
  raft::GroupId group;
  raft::LogIndex last;  // Last entry to remove.
};

struct Mark {
  raft::GroupId group;
  raft::LogPosition durable;
};

// A replica to create, with the initial members of its group.
struct NewReplica {
  raft::GroupId group;
  raft::ReplicaId replica;
  raft::Configuration members;
};

// The arguments of CommitCycle::create, for a node that is running.
struct Creation {
  std::vector<NewReplica> replicas;
  storage::Batch beside;
  std::vector<raft::GroupId> dropped;
};

// The disk work that one shard thread requests, in the order of its requests.
struct CommitWork {
  // The driver's number for `writes`; 0 if there are no writes.
  WriteNumber number;
  std::vector<GroupWrite> writes;
  std::vector<StateWrite> states;
  std::vector<StagedRows> staged;
  std::vector<const storage::Batch*> rows;  // Rows of no group, which an overlay owns.
  std::vector<Compaction> compactions;
  std::vector<Mark> marks;
  // This is written after all other work of the cycle. No work for its groups may be requested
  // until it is finished.
  std::optional<Creation> creation;

  [[nodiscard]] bool empty() const {
    return writes.empty() && states.empty() && staged.empty() && rows.empty() &&
           compactions.empty() && marks.empty() && !creation;
  }
};

// Returns true if the cycle must sync: `works` has data that must be on disk before it is used.
[[nodiscard]] bool wants_sync(std::span<const CommitWork> works);

// The results of one cycle, for metrics.
struct CycleReport {
  bool synced = false;
  std::size_t entries = 0;
  std::size_t bytes = 0;
};

// The commit thread uses this object. The stores outlive it.
class CommitCycle {
 public:
  CommitCycle(storage::Store& store, storage::MarkerStore& markers);

  // Leaves entries out from now on, for a store that no follower and no restart will read.
  void skip_entries() { writes_entries_ = false; }

  // Registers a replica that recovery found. Call it before any work of its group arrives.
  void add(raft::GroupId group, const Recovery& recovery);
  // Creates new replicas with one write. The replicas and the rows `beside` are durable when this
  // returns; a crash leaves all of them or none. The same write removes the log of any former
  // replica of these groups; `beside` has to remove its state.
  //
  // The write also removes the replicas of `dropped`, if there are any. `beside` has to remove
  // their states, and to record the drop: a crash may leave their markers, which look like a loss.
  void create(std::span<const NewReplica> replicas, const storage::Batch& beside = {},
              std::span<const raft::GroupId> dropped = {});
  void create(raft::GroupId group, raft::ReplicaId replica, const raft::Configuration& members);

  // Writes `works`. On return, log records, hard state and snapshots are durable; other data may be
  // unsynced. A disk error ends the process.
  CycleReport run(std::span<const CommitWork> works);

 private:
  // The stored state of a replica, as far as later writes depend on it.
  struct Replica {
    StateRow state;
    EndMarker marker;
    raft::LogIndex log_end;
  };

  Replica& replica(raft::GroupId group);
  void add_write(const GroupWrite& write, CycleReport& report);
  void add_snapshot(Replica& replica, raft::GroupId group, const raft::InstallSnapshot& snapshot);
  void add_entries(Replica& replica, const GroupWrite& write);
  void keep_marker_within(Replica& replica, raft::GroupId group, raft::LogPosition end);
  void add_state(const StateWrite& write);
  void add_compaction(const Compaction& compaction);
  void add_rows_of_replicas();
  void write_markers(storage::Sync sync);

  storage::Store& store_;
  storage::MarkerStore& markers_;
  std::map<raft::GroupId, Replica> replicas_;
  std::set<raft::GroupId> changed_markers_;
  std::set<raft::GroupId> changed_states_;
  bool writes_entries_ = true;
  storage::Batch batch_;  // Batch of the running cycle; its memory is reused.
};

}  // namespace godwit::replica
