#include "broker/node/store/edge_store.h"

#include <utility>

#include "base/os/clocks.h"

namespace godwit::node {

EdgeStore::EdgeStore(config::ClusterPlan plan, std::uint16_t shard_count, std::size_t bytes_max,
                     const Log& log)
    : plan_(std::move(plan)),
      shard_count_(shard_count),
      bytes_max_(bytes_max),
      log_(log),
      fingerprint_(config::fingerprint_of(plan_, plan_.cluster.value())),
      bytes_(metrics_.add({MetricKind::kGauge, "godwit_memory_store_bytes",
                           "Memory of the store of a node without a disk."})),
      nodes_(add_node_count(metrics_, fingerprint_)) {
  count_nodes(plan_.members.size());
}

std::uint64_t EdgeStore::time() const { return os::SystemWallClock().milliseconds_since_1970(); }

void EdgeStore::write(std::span<const replica::CommitWork> works) {
  cycle_.run(works);
  bytes_.set(static_cast<std::int64_t>(rows_.memory_bytes()));
}

void EdgeStore::look(bool cluster_is_full) {
  if (std::exchange(cluster_is_full_, cluster_is_full) != cluster_is_full) {
    log_cluster_space(log_, cluster_is_full);
  }
  const auto bytes = static_cast<std::size_t>(bytes_.read());
  const bool was_full = std::exchange(is_full_, bytes > bytes_max_);
  refuses_.store(is_full_ || cluster_is_full_, std::memory_order_relaxed);
  if (is_full_ && !was_full) {
    log_.warn("memory_store_full", {{"bytes", std::to_string(bytes)},
                                    {"detail",
                                     "large payloads in transit exceed limits.memory_budget_bytes; "
                                     "publishes at QoS 1 and 2 are refused until there is room"}});
  } else if (was_full && !is_full_) {
    log_.info("memory_store_has_room", {{"bytes", std::to_string(bytes)}});
  }
}

}  // namespace godwit::node
