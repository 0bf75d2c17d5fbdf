// A VolatileStore is the store of a node with `storage.enabled = false`. It is in memory and ends
// with the process. It has no retained messages, because only a start would read them.
//
// After the start, only the shard server's thread reads and writes the rows.
#pragma once

#include "base/telemetry/log.h"
#include "broker/node/store/shard_store.h"
#include "storage/memory_marker_store.h"
#include "storage/memory_store.h"

namespace godwit::node {

class VolatileStore final : public ShardStore {
 public:
  // The homes of retained topics follow the shards, so each I/O thread needs a shard. Beyond
  // `bytes_max` the store counts as a disk that is nearly full.
  VolatileStore(std::uint16_t io_threads, std::size_t bytes_max, const Log& log);

  [[nodiscard]] NodeStore* on_disk() override { return nullptr; }
  [[nodiscard]] const config::ClusterPlan& plan() const override { return plan_; }
  [[nodiscard]] const storage::rocks::Id& cluster_id() const override { return cluster_id_; }
  [[nodiscard]] std::uint64_t time() const override;
  [[nodiscard]] std::uint16_t shard_count() const override { return shard_count_; }
  [[nodiscard]] std::vector<FoundReplica> take_shards() override {
    return create_shards(shard_count(), cycle_);
  }
  [[nodiscard]] const storage::Store& rows() const override { return rows_; }
  void write(std::span<const replica::CommitWork> works) override;
  [[nodiscard]] const std::atomic<bool>& space_word() const override { return is_full_; }
  [[nodiscard]] const MetricSheet& metrics() const override { return metrics_; }

 private:
  const std::uint16_t shard_count_;
  const std::size_t bytes_max_;
  const Log log_;
  const config::ClusterPlan plan_;
  storage::rocks::Id cluster_id_;
  storage::MemoryStore rows_;
  storage::MemoryMarkerStore markers_;
  replica::CommitCycle cycle_{rows_, markers_};
  std::atomic<bool> is_full_{false};
  MetricSheet metrics_;
  Metric& bytes_;
};

}  // namespace godwit::node
