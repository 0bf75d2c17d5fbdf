// An EdgeStore is the store of an edge node. It is in memory, and holds only the record of the
// membership and the large payloads in transit. The rest comes from the configuration.
#pragma once

#include <string>

#include "broker/node/store/memory/store_in_memory.h"

namespace godwit::node {

class EdgeStore final : public StoreInMemory {
 public:
  // `plan` must have a cluster.
  EdgeStore(config::ClusterPlan plan, std::uint16_t shard_count, std::size_t bytes_max,
            const Log& log);

  [[nodiscard]] const config::ClusterPlan& plan() const override { return plan_; }
  [[nodiscard]] NodeId node() const override { return {}; }
  [[nodiscard]] const storage::rocks::Id& cluster_id() const override { return *plan_.cluster; }
  [[nodiscard]] std::vector<FoundReplica> take_shards() override { return {}; }
  void look(bool cluster_is_full) override;
  void count_nodes(std::size_t count) override { nodes_.set(static_cast<std::int64_t>(count)); }

 private:
  const config::ClusterPlan plan_;
  const std::string fingerprint_;
  bool cluster_is_full_ = false;  // Only the service thread uses it.
  Metric& nodes_;
};

}  // namespace godwit::node
