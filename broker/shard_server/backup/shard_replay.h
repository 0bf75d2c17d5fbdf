// A ShardReplay loads the saved state of a shard and applies entries to it, beside a store that it
// does not change. It drops their effects, because a start sends again whatever they would send.
//
// The class is pure, and any one thread may use it. Its errors say what is damaged.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "broker/shard/shard.h"
#include "broker/shard_server/backup/backup_cut.h"
#include "cluster/replica/snapshots/snapshot_source.h"
#include "storage/overlay.h"

namespace godwit::shard_server {

// A ReplayedShard holds only the changed rows in memory.
struct ReplayedShard {
  ShardId id;
  replica::StateRow state;
  std::unique_ptr<storage::Overlay> rows;
};
// Returns the chunks that a backup has of the shard.
[[nodiscard]] replica::SnapshotSource backup_chunks_of(ReplayedShard shard);

class ShardReplay {
 public:
  // `rows` outlives this object and its result. The generation comes from there, not from `setup`.
  ShardReplay(const storage::Reader& rows, const shard::ShardSetup& setup)
      : setup_(setup), result_{setup.shard, {}, std::make_unique<storage::Overlay>(rows)} {}

  // Call this first.
  [[nodiscard]] Result<void> load();
  // Applies the entries in `log` up to `end`, as far as they go, and calls `applied` after each.
  [[nodiscard]] Result<void> apply_log(const storage::Reader& log, raft::LogIndex end,
                                       const std::function<void()>& applied = {});
  // Applies an entry that is in no log.
  [[nodiscard]] Result<void> apply_new(records::Entry entry);

  [[nodiscard]] shard::Shard& shard() { return shard_.value(); }
  [[nodiscard]] raft::LogPosition last() const { return result_.state.applied.last; }
  // Returns the lanes to and from each shard.
  [[nodiscard]] std::vector<LaneEnds> lanes() const;

  // Makes rows of the changes.
  const storage::Batch& flush() { return result_.rows->push(shard().flush()); }
  // Call this last, after `flush`.
  [[nodiscard]] ReplayedShard finish();

 private:
  [[nodiscard]] Result<void> apply(ByteView entry);

  shard::ShardSetup setup_;
  ReplayedShard result_;
  std::optional<shard::Shard> shard_;
};

}  // namespace godwit::shard_server
