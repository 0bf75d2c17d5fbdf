// NodeStore is the store of a node on disk: its rows, its end markers, the commit cycle that writes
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
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/config/cluster_plan.h"
#include "broker/config/config.h"
#include "broker/mqtt/types/share_strategy.h"
#include "broker/node/store/commit_thread.h"
#include "broker/node/store/disk_failure.h"
#include "broker/node/store/node_time.h"
#include "broker/node/store/shard_store.h"
#include "broker/node/store/storage_probe.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "storage/rocksdb/node_directory.h"

namespace godwit::node {

// Returns the advice for a directory whose node the cluster has replaced or removed.
[[nodiscard]] Error replaced_text(const std::string& directory);

class NodeStore final : public ShardStore, public EndKeeper {
 public:
  // Opens the store in the directory, or creates one. It fails, with advice, if the directory has
  // another owner or is in use, or if the store is damaged or was created with another number of
  // shards or for another node. A node alone also fails if it lacks acknowledged data. The store
  // of a node alone is converted for a cluster, and back; its shared groups then get `strategy`.
  [[nodiscard]] static Result<std::unique_ptr<NodeStore>, Problems> open(
      const config::StorageConfig& config, const Log& log, config::ClusterPlan plan = {},
      mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin);

  [[nodiscard]] NodeStore* on_disk() override { return this; }
  [[nodiscard]] std::vector<FoundReplica> take_shards() override { return std::move(shards_); }
  [[nodiscard]] std::uint16_t shard_count() const override { return shard_count_; }
  [[nodiscard]] NodeId node() const override { return member_ ? member_->record.node : NodeId(1); }
  [[nodiscard]] std::uint32_t level() const override;
  // Returns the membership of a cluster's node. Its only replica is that of the meta group.
  [[nodiscard]] shard_server::FoundMember& member() { return member_.value(); }
  // Reads all files of the rows, and fails if one is damaged. Such a file would end the process
  // sooner or later, even after the shard that it belongs to was copied anew.
  [[nodiscard]] Result<void, Problems> check_files() const;
  // Gives the store at least the format of this feature level. Thread: the shard server's.
  [[nodiscard]] Result<void> mark(std::uint32_t level);
  [[nodiscard]] const config::ClusterPlan& plan() const override { return plan_; }
  [[nodiscard]] const std::string& directory() const { return path_; }
  [[nodiscard]] const storage::rocks::Identity& identity() const { return *directory_.identity(); }
  [[nodiscard]] const storage::rocks::Id& cluster_id() const override { return identity().cluster; }
  [[nodiscard]] const storage::Store& rows() const override { return *opened_.rows.store; }
  void write(std::span<const replica::CommitWork> works) override { cycle_.run(works); }
  // The commit thread uses these three functions.
  [[nodiscard]] replica::CommitCycle& cycle() { return cycle_; }

  void keep_synced_end() override;
  void sync_and_keep_end() override;

  [[nodiscard]] std::uint64_t time() const override { return time_.now(); }

  // Saves the node's time and measures the free space. Some calls also update the other metrics and
  // restore a released ballast if there is space. `cluster_is_full` means that no majority of the
  // nodes has space, according to gossip. The service thread calls this once a second.
  void look(bool cluster_is_full) override;
  // Sets the number of nodes that the metrics show. Thread: the service thread.
  void count_nodes(std::size_t count) override { nodes_.set(static_cast<std::int64_t>(count)); }
  // Returns true if less than the reserve is free on this disk. Thread: the service thread.
  [[nodiscard]] bool lacks_space() const { return lacks_space_; }
  // Returns true if this node or the cluster lacks space. Requests that would make the store grow
  // are then refused (P-6). Thread: any.
  [[nodiscard]] bool space_is_low() const { return space_is_low_.load(std::memory_order_relaxed); }
  [[nodiscard]] const std::atomic<bool>& space_word() const override { return space_is_low_; }
  [[nodiscard]] const MetricSheet& metrics() const override { return metrics_; }

 private:
  // RocksDB keeps references into this struct, so it must not move.
  struct Ground {
    explicit Ground(const Log& its_log) : log(its_log), disk_failure(its_log) {}
    const Log log;
    DiskFailure disk_failure;
    os::BootClock clock;
    os::SystemWallClock wall_clock;
  };

  NodeStore(std::unique_ptr<Ground> ground, storage::rocks::NodeDirectory directory,
            storage::rocks::OpenedStore opened, const std::string& path, config::ClusterPlan plan);
  [[nodiscard]] Result<void, Problems> load_shards(const config::StorageConfig& config,
                                                   mqtt::ShareStrategy strategy);
  // Does nothing unless the store was last used in the other mode, and may change it.
  [[nodiscard]] Result<void> convert(mqtt::ShareStrategy strategy);
  [[nodiscard]] Result<void, Problems> load_found_shards(const std::string& directory);
  [[nodiscard]] Result<void, Problems> load_member();
  void create(std::uint16_t count);
  void look_at_space();
  void hold_ballast();

  const config::ClusterPlan plan_;
  const std::string path_;
  std::unique_ptr<Ground> ground_;
  storage::rocks::NodeDirectory directory_;
  storage::rocks::OpenedStore opened_;
  replica::CommitCycle cycle_;
  NodeTime time_;
  std::vector<FoundReplica> shards_;
  std::uint16_t shard_count_ = 0;
  std::optional<shard_server::FoundMember> member_;  // Empty if the node is alone.

  const std::string fingerprint_;  // A metric's label points into this string.
  MetricSheet metrics_;
  Metric& nodes_;
  StoreProbe probe_{metrics_};
  std::uint32_t looks_ = 0;  // Only the service thread uses this and the next two fields.
  bool lacks_space_ = false;
  bool cluster_is_full_ = false;
  std::atomic<bool> space_is_low_{false};
};

// No version below this feature level may open a store with the record.
[[nodiscard]] std::uint32_t level_needed_by(const membership::Record& record);

}  // namespace godwit::node
