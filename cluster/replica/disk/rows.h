// The byte layout of the consensus data in the store and in the end marker.
//
// Numbers are big-endian. The value of every row is sealed (storage/seal.h). Format numbers and the
// letters in keys are never reused for another meaning.
//
//   table node   'R' group u32 → format u8 = 1, replica u64
//                'H' group u32 → format u8 = 1, term u64, vote u64, flags u8 (1: amnesiac)
//                'S' group u32 → format u8 = 1, generation u32, applied term u64, index u64,
//                                first index of the log u64, configuration (rest)
//   table log    group u32, index u64 → format u8 = 1, kind u8, term u64, payload (rest)
//   marker       slot = group: format u8 = 1, term u64, vote u64, flags u8 (1: amnesiac),
//                acknowledged term u64, index u64
//
// The functions are pure, and any thread may call them.
#pragma once

#include "base/result.h"
#include "cluster/raft/types/entry.h"
#include "cluster/raft/types/message.h"
#include "cluster/replica/disk/end_marker.h"
#include "storage/batch.h"
#include "storage/error.h"
#include "storage/key.h"

namespace godwit::replica {

// StateRow records how far the durable state has applied the log, and where its rows are.
struct StateRow {
  // The keys of the state contain the generation; a snapshot is written under a new one (P-15).
  std::uint32_t generation = 0;
  raft::SnapshotMeta applied;
  raft::LogIndex log_first{1};
  friend bool operator==(const StateRow&, const StateRow&) = default;
};

// --- keys ----------------------------------------------------------------------------------------

[[nodiscard]] Bytes replica_key(raft::GroupId group);
[[nodiscard]] Bytes hard_state_key(raft::GroupId group);
[[nodiscard]] Bytes state_key(raft::GroupId group);
[[nodiscard]] Bytes log_key(raft::GroupId group, raft::LogIndex index);
// Returns the key range of a group's log from `first` on.
[[nodiscard]] storage::KeyRange log_range(raft::GroupId group, raft::LogIndex first);

// --- writing -------------------------------------------------------------------------------------

void put_replica(storage::Batch& batch, raft::GroupId group, raft::ReplicaId replica);
void put_hard_state(storage::Batch& batch, raft::GroupId group, const raft::HardState& state);
void put_state(storage::Batch& batch, raft::GroupId group, const StateRow& state);
void put_entry(storage::Batch& batch, raft::GroupId group, const raft::Entry& entry);
// Removes the entries from `first` to `last`, both included.
void remove_entries(storage::Batch& batch, raft::GroupId group, raft::LogIndex first,
                    raft::LogIndex last);
// Removes the rows of the replica in the table `node`, and its whole log.
void remove_replica(storage::Batch& batch, raft::GroupId group);
[[nodiscard]] Bytes encode_marker(const EndMarker& marker);

// --- reading -------------------------------------------------------------------------------------

// Each function decodes the value found under `key`; its error says what is wrong with the value.
[[nodiscard]] Result<raft::ReplicaId, storage::StorageError> read_replica(ByteView key,
                                                                          ByteView value);
[[nodiscard]] Result<raft::HardState, storage::StorageError> read_hard_state(ByteView key,
                                                                             ByteView value);
[[nodiscard]] Result<StateRow, storage::StorageError> read_state(ByteView key, ByteView value);
[[nodiscard]] Result<raft::Entry, storage::StorageError> read_entry(ByteView key, ByteView value);
// Returns the index in a log key. It is available even if the value of the row is damaged.
[[nodiscard]] raft::LogIndex index_of(ByteView log_key);
// Returns nothing if the marker is incomplete or has an unknown format.
[[nodiscard]] std::optional<EndMarker> decode_marker(ByteView bytes);

}  // namespace godwit::replica
