// A VolatileStore is the store of a node with `storage.enabled = false`. It is in memory and ends
// with the process. It has no retained messages, because only a start would read them.
#pragma once

#include "broker/node/store/memory/store_in_memory.h"

namespace godwit::node {

class VolatileStore final : public StoreInMemory {
 public:
  // The homes of retained topics follow the shards, so each I/O thread needs a shard.
  VolatileStore(std::uint16_t io_threads, std::size_t bytes_max, const Log& log);

  [[nodiscard]] const config::ClusterPlan& plan() const override { return plan_; }
  [[nodiscard]] const storage::rocks::Id& cluster_id() const override { return cluster_id_; }
  [[nodiscard]] std::vector<FoundReplica> take_shards() override {
    return create_shards(shard_count(), cycle());
  }
  void write(std::span<const replica::CommitWork> works) override;

 private:
  const config::ClusterPlan plan_;
  storage::rocks::Id cluster_id_;
};

}  // namespace godwit::node
