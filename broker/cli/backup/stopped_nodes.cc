#include "broker/cli/backup/stopped_nodes.h"

#include <fmt/format.h>

#include <cstdio>
#include <deque>
#include <utility>
#include <vector>

#include "base/os/clocks.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/cli/backup/offline_store.h"
#include "broker/node/store/backup_files.h"
#include "broker/node/store/stored_shards.h"
#include "broker/shard_server/backup/backup_gatherer.h"
#include "broker/shard_server/backup/backup_source.h"
#include "broker/shard_server/members/stored_member.h"

namespace godwit::cli {
namespace {

class StoppedNodes {
 public:
  explicit StoppedNodes(const BackupCommand& command) : command_(command) {}

  [[nodiscard]] Result<void> add(const std::string& directory) {
    OfflineStore& store = stores_.emplace_back("The backup is not whole.");
    Result<void> opened = store.find(directory);
    opened = opened ? store.open({.accept_damaged_log = command_.accept_loss}) : opened;
    if (!opened) {
      return opened;
    }
    const auto count = node::read_shard_count(store.rows(), store.markers());
    if (!count || !*count) {
      return fail(Error{directory + ": " + (count ? "the store is empty" : count.error().text)});
    }
    const StoredPlacement placement(store.rows(), **count);
    if (stores_.size() == 1) {
      header_ = {store.identity().cluster.bytes, **count, shard_server::has_record(store.rows()),
                 os::SystemWallClock().milliseconds_since_1970(), store.time()};
      foundation_ = placement.foundation();
      copies_.resize(**count);
    } else if (store.identity().cluster.bytes != header_.cluster ||
               **count != header_.shard_count || !foundation_ ||
               placement.foundation() != foundation_) {
      return fail(Error{fmt::format("{} and {} are not from members of the same cluster",
                                    stores_.front().path(), directory)});
    }
    examine(store, placement);
    return {};
  }

  // Fails unless the stores are known to be whole, or their loss is accepted.
  [[nodiscard]] Result<void> judge() const {
    std::vector<ShardId> missing;
    for (std::uint16_t shard = 0; shard < header_.shard_count; ++shard) {
      if (copies_[shard].rows == nullptr) {
        missing.emplace_back(shard);
      }
    }
    if (may_be_elsewhere_ && !missing.empty() && !command_.accept_empty_shards) {
      return fail(Error{fmt::format(
          "there is no copy of {} here, because a node of this cluster has only some shards. Add "
          "the directories of other nodes with --with, or back up the running cluster. If all "
          "copies are lost, say --accept-empty-shards.",
          shard_server::list_of_shards(missing))});
    }
    if (!command_.accept_loss && (is_damaged_ || header_.is_clustered)) {
      return fail(Error{fmt::format(
          "{}, so it may lack something that was acknowledged. Say --accept-loss to go on with "
          "what it has.",
          is_damaged_ ? "the store is damaged"
                      : "this node of a cluster may have been behind the others")});
    }
    if (!missing.empty()) {
      fmt::print(stderr, "The backup has nothing of {}.\n", shard_server::list_of_shards(missing));
    }
    return {};
  }

  [[nodiscard]] Result<void> back_up(const shard_server::AccessFiles& files,
                                     const WriteBackup& write) {
    shard_server::BackupSource source(stores_.front().rows(), header_, crypto::make_hash_key());
    for (const Copy& copy : copies_) {
      if (copy.rows == nullptr) {
        source.skip_shard();
      } else if (auto read = source.read_shard(*copy.rows, copy.end.index); !read) {
        return read;
      }
    }
    if (const std::uint64_t lost = source.make_consistent(); lost > 0) {
      fmt::print(stderr, "{} messages that were on their way between shards are lost.\n", lost);
    }
    Result<std::optional<Bytes>> record = source.begin(files);
    for (; record && *record; record = source.next()) {
      if (auto written = write(**record); !written) {
        return written;
      }
    }
    return record ? Result<void>() : fail(record.error());
  }

 private:
  struct Copy {
    const storage::Reader* rows = nullptr;
    raft::LogPosition end;  // The log is usable up to here.
  };

  void examine(OfflineStore& store, const StoredPlacement& placement) {
    is_damaged_ = is_damaged_ || store.opened().rows.recovery.dropped;
    may_be_elsewhere_ = may_be_elsewhere_ || placement.may_be_spread();
    for (const node::StoredShard& one :
         node::read_shards(store.rows(), store.markers(), header_.shard_count)) {
      if (placement.is_elsewhere(one.shard)) {
        continue;
      }
      if (!one.missing.empty()) {
        is_damaged_ = true;
        fmt::print(stderr, "Shard {}{}: {}.\n", one.shard.value(),
                   command_.others.empty() ? "" : " in " + store.path(), one.missing);
      }
      if (!one.recovery) {
        continue;
      }
      // A node of version 0.1.0 has no record.
      header_.is_clustered |= one.recovery->state.applied.configuration.members().size() > 1;
      const raft::LogPosition end = replica::end_of(one.recovery->recovered);
      Copy& best = copies_[one.shard.value()];
      // Raft elects by the same order, so the newest log of a majority has all committed entries.
      // In a spread cluster, a replica without entries still waits for its shard.
      if (std::pair(end.term, end.index) > std::pair(best.end.term, best.end.index) ||
          (best.rows == nullptr && !placement.may_be_spread())) {
        best = {&store.rows(), end};
      }
    }
  }

  const BackupCommand& command_;
  std::deque<OfflineStore> stores_;
  shard_server::BackupHeader header_;
  std::optional<membership::Foundation> foundation_;
  std::vector<Copy> copies_;  // The shard is the index.
  bool is_damaged_ = false;
  bool may_be_elsewhere_ = false;
};

}  // namespace

Result<void> back_up_stopped_nodes(const BackupCommand& command, const config::Config& config,
                                   const WriteBackup& write) {
  const auto files = node::read_access_files(config.access);
  if (!files) {
    return fail(files.error());
  }
  StoppedNodes nodes(command);
  Result<void> done = nodes.add(config.storage.directory);
  for (const std::string& directory : command.others) {
    done = done ? nodes.add(directory) : done;
  }
  done = done ? nodes.judge() : done;
  return done ? nodes.back_up(*files, write) : done;
}

}  // namespace godwit::cli
