// An EdgeStore is the store of an edge node. It is in memory, and holds only the record of the
// membership and the large payloads in transit. The rest comes from the configuration.
//
// After the start, only the shard server's thread reads and writes the rows.
#pragma once

#include <string>

#include "broker/node/store/shard_store.h"
#include "storage/memory_marker_store.h"
#include "storage/memory_store.h"

namespace godwit::node {

class EdgeStore final : public ShardStore {
 public:
  // `plan` must have a cluster. Beyond `bytes_max` the store counts as a disk that is nearly full.
  EdgeStore(config::ClusterPlan plan, std::uint16_t shard_count, std::size_t bytes_max,
            const Log& log);

  [[nodiscard]] NodeStore* on_disk() override { return nullptr; }
  [[nodiscard]] const config::ClusterPlan& plan() const override { return plan_; }
  [[nodiscard]] NodeId node() const override { return {}; }
  [[nodiscard]] const storage::rocks::Id& cluster_id() const override { return *plan_.cluster; }
  [[nodiscard]] std::uint64_t time() const override;
  [[nodiscard]] std::uint16_t shard_count() const override { return shard_count_; }
  [[nodiscard]] std::vector<FoundReplica> take_shards() override { return {}; }
  [[nodiscard]] const storage::Store& rows() const override { return rows_; }
  void write(std::span<const replica::CommitWork> works) override;
  void look(bool cluster_is_full) override;
  void count_nodes(std::size_t count) override { nodes_.set(static_cast<std::int64_t>(count)); }
  [[nodiscard]] const std::atomic<bool>& space_word() const override { return refuses_; }
  [[nodiscard]] const MetricSheet& metrics() const override { return metrics_; }

 private:
  const config::ClusterPlan plan_;
  const std::uint16_t shard_count_;
  const std::size_t bytes_max_;
  const Log log_;
  const std::string fingerprint_;
  storage::MemoryStore rows_;
  storage::MemoryMarkerStore markers_;
  replica::CommitCycle cycle_{rows_, markers_};
  bool is_full_ = false;  // Only the service thread uses this field and the next.
  bool cluster_is_full_ = false;
  std::atomic<bool> refuses_{false};
  MetricSheet metrics_;
  Metric& bytes_;
  Metric& nodes_;
};

}  // namespace godwit::node
