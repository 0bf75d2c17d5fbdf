#include "broker/node/store/memory/edge_store.h"

#include <utility>

namespace godwit::node {

EdgeStore::EdgeStore(config::ClusterPlan plan, std::uint16_t shard_count, std::size_t bytes_max,
                     const Log& log)
    : StoreInMemory(shard_count, bytes_max, log),
      plan_(std::move(plan)),
      fingerprint_(config::fingerprint_of(plan_, plan_.cluster.value())),
      nodes_(add_node_count(sheet(), fingerprint_)) {
  count_nodes(plan_.members.size());
}

void EdgeStore::look(bool cluster_is_full) {
  if (std::exchange(cluster_is_full_, cluster_is_full) != cluster_is_full) {
    log_cluster_space(log(), cluster_is_full);
  }
  judge_space("large payloads in transit", cluster_is_full);
}

}  // namespace godwit::node
