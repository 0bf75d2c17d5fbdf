// The MetaReplica is the state machine of group 0. Each entry is a whole membership::State, so the
// machine holds the last one. It stores that as one row, under a prefix like that of a shard, and
// so snapshots carry it as they carry a shard.
//
// Owned by ShardStorage, used on the shard server's thread. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "cluster/membership/codec.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "storage/reader.h"

namespace godwit::shard_server {

class MetaReplica {
 public:
  explicit MetaReplica(const storage::Reader& store) : store_(store) {}

  // Sets the shape that every state must have. Call it first.
  void expect(const membership::Shape& shape) { shape_ = shape; }
  // Replaces the state by the one that the store has under `generation`.
  [[nodiscard]] Result<void> load(const raft::SnapshotMeta& applied, std::uint32_t generation);
  [[nodiscard]] Result<void> apply(const raft::Entry& entry,
                                   const raft::Configuration& configuration);
  // Returns nothing before the first change of the cluster.
  [[nodiscard]] const std::optional<membership::State>& state() const { return state_; }

  // Returns nothing if everything is saved, or if the last write has not finished.
  [[nodiscard]] std::optional<replica::StateWrite> save();
  void saved();
  [[nodiscard]] raft::LogIndex saved_index() const { return saved_; }

 private:
  [[nodiscard]] Result<void> take(ByteView bytes);

  const storage::Reader& store_;
  membership::Shape shape_;
  std::uint32_t generation_ = 0;
  raft::SnapshotMeta applied_;
  Bytes bytes_;  // The state as it was proposed, with any fields of later versions.
  std::optional<membership::State> state_;
  raft::LogIndex saved_;
  std::optional<raft::LogIndex> saving_;  // The next value of `saved_`, during a write.
  storage::Batch rows_;                   // The commit thread reads these during a write.
};

}  // namespace godwit::shard_server
