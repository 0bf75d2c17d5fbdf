// A StoreInMemory is what the stores of the nodes without a disk have in common. Beyond its limit
// it counts as a disk that is nearly full.
//
// After the start, only the shard server's thread reads and writes the rows.
#pragma once

#include <string_view>

#include "base/telemetry/log.h"
#include "broker/node/store/shard_store.h"
#include "storage/memory_marker_store.h"
#include "storage/memory_store.h"

namespace godwit::node {

class StoreInMemory : public ShardStore {
 public:
  [[nodiscard]] NodeStore* on_disk() final { return nullptr; }
  [[nodiscard]] std::uint64_t time() const final;
  [[nodiscard]] std::uint16_t shard_count() const final { return shard_count_; }
  [[nodiscard]] const storage::Store& rows() const final { return rows_; }
  void write(std::span<const replica::CommitWork> works) override;
  [[nodiscard]] const std::atomic<bool>& space_word() const final { return refuses_; }
  [[nodiscard]] const MetricSheet& metrics() const final { return metrics_; }

 protected:
  StoreInMemory(std::uint16_t shard_count, std::size_t bytes_max, const Log& log);

  // Sets the space word, and logs a change. `content` says what fills the store. Only one thread
  // calls it.
  void judge_space(std::string_view content, bool cluster_is_full);
  [[nodiscard]] replica::CommitCycle& cycle() { return cycle_; }
  [[nodiscard]] MetricSheet& sheet() { return metrics_; }
  [[nodiscard]] const Log& log() const { return log_; }

 private:
  const std::uint16_t shard_count_;
  const std::size_t bytes_max_;
  const Log log_;
  storage::MemoryStore rows_;
  storage::MemoryMarkerStore markers_;
  replica::CommitCycle cycle_{rows_, markers_};
  bool is_full_ = false;
  std::atomic<bool> refuses_{false};
  MetricSheet metrics_;
  Metric& bytes_;
};

}  // namespace godwit::node
