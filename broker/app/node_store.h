// What a node has on its disk, opened: its rows, its markers, the commit cycle over both, and the
// shards that were found or made.
//
//   NodeStore::open ──► take_shards ──► Host::add …
//                  └──► cycle ──► CommitThread
//
// Owner: the node; ends after the commit thread and everybody who reads rows. Threads: as each
// method says; without a word, the owner's at the start.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/ids.h"
#include "base/log.h"
#include "base/metrics.h"
#include "broker/app/cluster_plan.h"
#include "broker/app/commit_thread.h"
#include "broker/app/config.h"
#include "broker/app/disk_failure.h"
#include "broker/app/node_time.h"
#include "broker/app/setting.h"
#include "broker/app/storage_probe.h"
#include "cluster/replica/commit_cycle.h"
#include "storage/rocksdb/node_directory.h"

namespace godwit::app {

// As host::Host::add wants it.
struct FoundShard {
  ShardId shard;
  raft::ReplicaId replica;
  raft::Recovered recovered;
  std::uint32_t generation = 0;
};

class NodeStore final : public EndKeeper {
 public:
  // Opens the store of the directory, or makes one. Refused, with what to do: a directory that
  // belongs to somebody else or is in use, a damaged store, one that lacks something that was
  // acknowledged, another number of shards, other nodes than it was made with.
  [[nodiscard]] static Result<std::unique_ptr<NodeStore>, Problems> open(
      const StorageConfig& config, const Log& log, ClusterPlan plan = {});

  // Once, for the host.
  [[nodiscard]] std::vector<FoundShard> take_shards() { return std::move(shards_); }
  [[nodiscard]] std::uint16_t shard_count() const { return shard_count_; }
  // Returns the sum of the last log indexes of all shards, as they were found.
  [[nodiscard]] std::uint64_t entries_at_start() const { return entries_at_start_; }
  [[nodiscard]] const ClusterPlan& plan() const { return plan_; }
  [[nodiscard]] const std::string& directory() const { return path_; }
  [[nodiscard]] const storage::rocks::Identity& identity() const { return *directory_.identity(); }
  // Thread: any reads.
  [[nodiscard]] const storage::Store& rows() const { return *opened_.rows.store; }
  // For the commit thread.
  [[nodiscard]] replica::CommitCycle& cycle() { return cycle_; }

  void keep_synced_end() override;
  void sync_and_keep_end() override;

  // By which sessions and messages grow older.
  [[nodiscard]] const NodeTime& time() const { return time_; }

  // Once a second: what time it is, how full the disk is, and now and then what else the metrics
  // say and whether there is room for a ballast that was given up. `cluster_is_full`: no majority
  // of the nodes has space (Gossip). Thread: the service thread.
  void look(bool cluster_is_full);
  // Less than the reserve is free on this disk. Thread: the same.
  [[nodiscard]] bool lacks_space() const { return lacks_space_; }
  // Here, or in the cluster: what would make the store grow is refused (P-6). Thread: any.
  [[nodiscard]] bool space_is_low() const { return space_is_low_.load(std::memory_order_relaxed); }
  [[nodiscard]] const std::atomic<bool>& space_word() const { return space_is_low_; }
  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }

 private:
  // What RocksDB keeps references to, so it stays where it is.
  struct Ground {
    explicit Ground(const Log& its_log) : log(its_log), disk_failure(its_log) {}
    const Log log;
    DiskFailure disk_failure;
    BootClock clock;
    SystemWallClock wall_clock;
  };

  NodeStore(std::unique_ptr<Ground> ground, storage::rocks::NodeDirectory directory,
            storage::rocks::OpenedStore opened, const std::string& path, ClusterPlan plan);
  [[nodiscard]] Result<void, Problems> load_shards(const StorageConfig& config);
  [[nodiscard]] Result<void, Problems> load_found_shards(const std::string& directory);
  // They were made for these nodes, and this one of them.
  [[nodiscard]] Result<void, Problems> check_members(const std::string& directory) const;
  void create_shards(std::uint16_t count);
  void look_at_space();
  void tell_cluster_full(bool is_full);
  void hold_ballast();

  const ClusterPlan plan_;
  const std::string path_;
  std::unique_ptr<Ground> ground_;
  storage::rocks::NodeDirectory directory_;
  storage::rocks::OpenedStore opened_;
  replica::CommitCycle cycle_;
  NodeTime time_;
  std::vector<FoundShard> shards_;
  std::uint16_t shard_count_ = 0;
  std::uint64_t entries_at_start_ = 0;

  const std::string fingerprint_;  // A label of the metrics points into it.
  MetricSheet metrics_;
  StoreProbe probe_{metrics_};
  std::uint32_t looks_ = 0;  // The service thread's, as the next two.
  bool lacks_space_ = false;
  bool cluster_is_full_ = false;
  std::atomic<bool> space_is_low_{false};
};

}  // namespace godwit::app
