// A BackupHolder is a node's part in the backups of a spread cluster (docs/internals/backup.md). It
// keeps views of its store, from which it can make the state of a shard after any entry between
// the first view and the last. So a replica may move away meanwhile.
//
// The class is pure, and any one thread may use it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/shard_server/backup/backup_calls.h"
#include "broker/shard_server/backup/shard_replay.h"

namespace godwit::shard_server {

struct StoreView {
  struct Replica {
    ShardId shard;
    raft::LogIndex applied;  // The entries up to here are committed, and are in `rows`.
    Instant has_all_until;   // They include all that was acknowledged until then.
  };
  std::shared_ptr<const storage::Reader> rows;
  std::vector<Replica> replicas = {};
};

class BackupHolder {
 public:
  // One more backup ends the one that has been silent for longest.
  static constexpr std::size_t kBackupsMax = 4;
  // A further view of a shard replaces its last one.
  static constexpr std::size_t kViewsMax = 256;
  // A backup ends after this silence. That is longer than its gatherer waits for the command.
  static constexpr Duration kPatience = std::chrono::minutes(12);

  using TakeView = std::function<Result<StoreView>()>;
  BackupHolder(TakeView take_view, std::uint16_t shard_count, const HashKey& hash_key)
      : take_view_(std::move(take_view)), shard_count_(shard_count), hash_key_(hash_key) {}

  [[nodiscard]] std::string answer(std::string_view text, Instant now);
  // Drops the views of backups whose gatherer is gone.
  void expire(Instant now);
  [[nodiscard]] std::size_t backups() const { return backups_.size(); }

 private:
  struct View {
    std::shared_ptr<const storage::Reader> rows;
    raft::LogIndex applied;
  };
  struct HeldShard {
    std::vector<View> views;
    bool has_caught_up = false;
  };
  struct Backup {
    Instant asked;
    Instant followed_since = kNever;
    std::map<ShardId, HeldShard> shards;
    std::optional<replica::SnapshotSource> chunks;
    Bytes whole;                 // This answer goes out in parts.
    std::size_t sent_bytes = 0;  // So much of it has gone out.
    std::uint64_t serial = 0;
    std::string last_answer;
  };

  [[nodiscard]] std::string next_answer(Backup& backup, const BackupQuestion& question);
  [[nodiscard]] Result<Bytes> perform(Backup& backup, const BackupQuestion& question);
  [[nodiscard]] Result<Bytes> begin(Backup& backup);
  [[nodiscard]] Result<Bytes> follow(Backup& backup);
  [[nodiscard]] Result<Bytes> read_shard(Backup& backup, const BackupQuestion& question) const;
  [[nodiscard]] static Result<Bytes> history_of(const HeldShard& held, ShardReplay& replay);
  [[nodiscard]] static Result<Bytes> piece_of(const HeldShard& held,
                                              const BackupQuestion& question);
  [[nodiscard]] static Result<void> advance(const HeldShard& held, ShardReplay& replay,
                                            raft::LogIndex end,
                                            const std::function<void()>& applied = {});

  const TakeView take_view_;
  const std::uint16_t shard_count_;
  const HashKey hash_key_;
  std::map<std::uint64_t, Backup> backups_;
};

}  // namespace godwit::shard_server
