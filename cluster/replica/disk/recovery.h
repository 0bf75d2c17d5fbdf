// These functions recover a replica from the store at startup and read old entries back.
//
// Any thread that may read the store may call them.
#pragma once

#include <optional>
#include <string>

#include "cluster/raft/raft.h"
#include "cluster/replica/disk/end_marker.h"
#include "cluster/replica/disk/rows.h"
#include "storage/marker_store.h"
#include "storage/store.h"

namespace godwit::replica {

// The stored state of a replica of this node.
struct Recovery {
  raft::ReplicaId replica;
  // This state is checked against the end marker: amnesiac if an acknowledged entry may be missing.
  raft::Recovered recovered;
  StateRow state;
  EndMarker marker;        // Current content of the end marker.
  raft::LogIndex log_end;  // Highest index that has a row, even an unusable one.
  std::string damage;      // Message that names what is missing or damaged, and where; or empty.
};

// Returns nothing if no replica of this group was ever created here, or if it was dropped. Returns
// an error if the disk reports one, or if a row of the replica in the table `node` is missing or
// damaged. Damage that only loses log entries is reported in the Recovery.
[[nodiscard]] Result<std::optional<Recovery>, storage::StorageError> recover(
    const storage::Reader& store, const storage::MarkerStore& markers, raft::GroupId group);

// Returns why the replica may lack entries that it has acknowledged, or an empty text.
[[nodiscard]] std::string loss_of(const Recovery& recovery);

// Makes the replicas of the groups below `groups` amnesiac, whatever their rows hold. The change is
// durable when this returns.
void mark_amnesiac(storage::MarkerStore& markers, std::uint32_t groups);

// Accepts the loss of any missing entries: the replica counts as complete with the data it has. Use
// it only on a single node whose operator has asked for it; in a cluster, other nodes may rely on
// the lost entries. The change is durable when this returns.
void accept_loss(storage::Store& store, storage::MarkerStore& markers, raft::GroupId group,
                 const Recovery& recovery);

// Reads the entries that `fetch` requests (LogStore::fetch). Returns none if the first is gone.
[[nodiscard]] Result<raft::Fetched, storage::StorageError> read_entries(
    const storage::Reader& store, raft::GroupId group, const raft::Fetch& fetch);

}  // namespace godwit::replica
