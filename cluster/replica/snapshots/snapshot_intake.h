// SnapshotIntake receives a snapshot from another node. It checks each chunk and turns it into rows
// of a new state (P-15). The only effect of a bad chunk is that its snapshot must start again.
#pragma once

#include <optional>

#include "cluster/raft/types/message.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"
#include "storage/batch.h"

namespace godwit::replica {

// Limit for all chunks of a snapshot together; an endless snapshot would fill the disk.
inline constexpr std::uint64_t kSnapshotBytesMax = std::uint64_t{256} << 30U;

// Returns the message in the first chunk, which is addressed to the replica's core.
[[nodiscard]] Result<raft::Message, SnapshotRefusal> read_beginning(const Chunk& chunk);

// The class is pure, and the shard thread uses it.
class SnapshotIntake {
 public:
  // `prefix` is the key prefix of the new state.
  SnapshotIntake(SnapshotId snapshot, Bytes prefix, std::uint64_t bytes_max = kSnapshotBytesMax)
      : snapshot_(snapshot), prefix_(std::move(prefix)), bytes_max_(bytes_max) {}

  // Accepts the next chunk and adds its rows to `rows`, which must be discarded after a refusal.
  // Returns true if this was the end chunk and every row has arrived.
  [[nodiscard]] Result<bool, SnapshotRefusal> take(const Chunk& chunk, storage::Batch& rows);

  [[nodiscard]] SnapshotId snapshot() const { return snapshot_; }

 private:
  [[nodiscard]] Result<void, SnapshotRefusal> take_rows(ByteView body, storage::Batch& rows);
  // Rows must arrive in the order of tables and keys, each once.
  [[nodiscard]] bool is_next(const StateRowView& row) const;

  SnapshotId snapshot_;
  Bytes prefix_;
  std::uint64_t bytes_max_;
  std::uint64_t bytes_ = 0;
  std::uint32_t next_chunk_ = 1;
  std::uint64_t rows_ = 0;
  std::size_t last_table_ = 0;
  Bytes last_key_;  // Key of the last row, if there was one.
};

}  // namespace godwit::replica
