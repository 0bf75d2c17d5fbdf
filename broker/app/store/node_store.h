// NodeStore is the opened store of a node: its rows, its end markers, the commit cycle that writes
// both, and the shards that were found or created.
//
//   NodeStore::open ──► take_shards ──► ShardServer::add …
//                  └──► cycle ──► CommitThread
//
// The node owns it, and it is destroyed after the commit thread and all readers of rows. The
// owner's thread calls it at the start, except where a method names another thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/ids.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/app/config/cluster_plan.h"
#include "broker/app/config/config.h"
#include "broker/app/config/sources/setting.h"
#include "broker/app/store/commit_thread.h"
#include "broker/app/store/disk_failure.h"
#include "broker/app/store/node_time.h"
#include "broker/app/store/storage_probe.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "storage/rocksdb/node_directory.h"

namespace godwit::app {

// A FoundShard holds what ShardServer::add needs to know about one shard.
struct FoundShard {
  ShardId shard;
  raft::ReplicaId replica;
  raft::Recovered recovered;
  std::uint32_t generation = 0;
};

class NodeStore final : public EndKeeper {
 public:
  // Opens the store in the directory, or creates one. It fails, with advice, if the directory has
  // another owner or is in use, or if the store is damaged, lacks acknowledged data, or was created
  // with another number of shards or with other nodes.
  [[nodiscard]] static Result<std::unique_ptr<NodeStore>, Problems> open(
      const StorageConfig& config, const Log& log, ClusterPlan plan = {});

  // Hands the shards over to the shard server. Call this once.
  [[nodiscard]] std::vector<FoundShard> take_shards() { return std::move(shards_); }
  [[nodiscard]] std::uint16_t shard_count() const { return shard_count_; }
  // Returns the sum of the last log indexes of all shards, as they were found.
  [[nodiscard]] std::uint64_t entries_at_start() const { return entries_at_start_; }
  [[nodiscard]] const ClusterPlan& plan() const { return plan_; }
  [[nodiscard]] const std::string& directory() const { return path_; }
  [[nodiscard]] const storage::rocks::Identity& identity() const { return *directory_.identity(); }
  // Any thread may read the rows.
  [[nodiscard]] const storage::Store& rows() const { return *opened_.rows.store; }
  // The commit thread uses these three functions.
  [[nodiscard]] replica::CommitCycle& cycle() { return cycle_; }

  void keep_synced_end() override;
  void sync_and_keep_end() override;

  // Returns the time that is used for the expiry of sessions and messages.
  [[nodiscard]] const NodeTime& time() const { return time_; }

  // Saves the node's time and measures the free space. Some calls also update the other metrics and
  // restore a released ballast if there is space. `cluster_is_full` means that no majority of the
  // nodes has space, according to gossip. The service thread calls this once a second.
  void look(bool cluster_is_full);
  // Returns true if less than the reserve is free on this disk. Thread: the service thread.
  [[nodiscard]] bool lacks_space() const { return lacks_space_; }
  // Returns true if this node or the cluster lacks space. Requests that would make the store grow
  // are then refused (P-6). Thread: any.
  [[nodiscard]] bool space_is_low() const { return space_is_low_.load(std::memory_order_relaxed); }
  [[nodiscard]] const std::atomic<bool>& space_word() const { return space_is_low_; }
  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }

 private:
  // RocksDB keeps references into this struct, so it must not move.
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
  // Checks that the stored shards were created for this many nodes, and for this node's number.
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

  const std::string fingerprint_;  // A metric's label points into this string.
  MetricSheet metrics_;
  StoreProbe probe_{metrics_};
  std::uint32_t looks_ = 0;  // Only the service thread uses this and the next two fields.
  bool lacks_space_ = false;
  bool cluster_is_full_ = false;
  std::atomic<bool> space_is_low_{false};
};

}  // namespace godwit::app
