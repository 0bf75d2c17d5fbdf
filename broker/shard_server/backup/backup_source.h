// A BackupSource makes a backup from one fixed view of a node's rows (docs/internals/backup.md).
//
// It applies each shard's whole log to its saved state. Shards forward messages to each other, and
// a node may have the end of one log but not of another. So the source then compares what each
// shard has sent with what its receiver has taken. If they differ, its owner takes a later view.
//
// Only one shard is in memory at a time. The class is pure, and any one thread may use it.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "base/encoding/siphash.h"
#include "broker/records/ids.h"
#include "broker/records/payload_ref.h"
#include "broker/shard_server/backup/backup_format.h"
#include "broker/shard_server/backup/shard_replay.h"

namespace godwit::shard_server {

class BackupSource {
 public:
  // `rows` does not change, and outlives this object.
  BackupSource(const storage::Reader& rows, const BackupHeader& header, const HashKey& hash_key)
      : rows_(rows), header_(header), hash_key_(hash_key) {}

  // Call one of the next three functions for each shard. An error says what is damaged.
  [[nodiscard]] bool has_read_all() const { return shards_.size() == header_.shard_count; }
  [[nodiscard]] Result<void> read_shard() { return read_shard(rows_, raft::LogIndex(UINT64_MAX)); }
  // Applies the log up to the entry `last`, as far as it goes. `rows` may be those of another node.
  [[nodiscard]] Result<void> read_shard(const storage::Reader& rows, raft::LogIndex last);
  // The shard is empty in the backup.
  void skip_shard();

  // Returns whether each log reaches the index in `before`, and ends in the term in `after`. An
  // earlier term may have entries that a later leader has replaced. Both may be empty.
  [[nodiscard]] bool lies_between(std::span<const raft::LogPosition> before,
                                  std::span<const raft::LogPosition> after) const;
  // Returns whether every message that a shard has forwarded is in its outbox or at its receiver,
  // and no receiver has a message that its sender does not know.
  [[nodiscard]] bool is_consistent() const;
  // Makes the receivers expect what the senders have. Returns how many messages are lost by that.
  std::uint64_t make_consistent();

  // Returns the first bytes of the backup. It has the oldest format that can hold the shards.
  [[nodiscard]] Bytes begin(const AccessFiles& files) const {
    return begin_backup(header_, files, first_line_);
  }
  // Returns the next record, or nothing after the last one.
  [[nodiscard]] Result<std::optional<Bytes>> next();

 private:
  struct ReadShard {
    ReplayedShard replayed;
    std::vector<LaneEnds> lanes;  // The other shard is the index.
  };
  // Returns the nearest value for `taken` that fits the sender.
  [[nodiscard]] records::LaneSequence fitting(std::size_t sender, std::size_t receiver) const;

  [[nodiscard]] bool fits(std::size_t sender, std::size_t receiver) const;
  [[nodiscard]] Result<std::optional<Bytes>> next_piece();

  const storage::Reader& rows_;
  const BackupHeader header_;
  const HashKey hash_key_;
  std::vector<ReadShard> shards_;
  std::uint16_t next_shard_ = 0;
  std::optional<replica::SnapshotSource> chunks_;
  std::map<records::PayloadRef, const storage::Reader*> payloads_;  // These are not written yet.
  std::uint32_t next_piece_ = 0;
  std::string_view first_line_ = kBackupFirstLine;
  bool has_ended_ = false;
};

}  // namespace godwit::shard_server
