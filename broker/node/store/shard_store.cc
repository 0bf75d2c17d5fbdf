#include "broker/node/store/shard_store.h"

#include "base/encoding/big_endian.h"
#include "broker/shard_server/common/settings.h"

namespace godwit::node {

HashKey ShardStore::placement_key() const {
  BigEndianReader reader(cluster_id().bytes);
  return {reader.number(8), reader.number(8)};
}

std::vector<FoundReplica> create_shards(std::uint16_t count, replica::CommitCycle& cycle,
                                        const storage::Batch& beside) {
  const raft::Configuration alone = membership::first_configuration(1);
  const raft::ReplicaId self(1);
  std::vector<replica::NewReplica> replicas;
  std::vector<FoundReplica> shards;
  for (std::uint16_t number = 0; number < count; ++number) {
    const raft::GroupId group = shard_server::group_of(ShardId(number));
    replicas.push_back({group, self, alone});
    shards.push_back({.group = group, .id = self, .generation = 0});
    shards.back().recovered.applied.configuration = alone;
  }
  cycle.create(replicas, beside);
  return shards;
}

Metric& add_node_count(MetricSheet& metrics, std::string_view fingerprint) {
  return metrics.add({MetricKind::kGauge, "godwit_cluster_nodes",
                      "Nodes that this node's cluster has.", "fingerprint", fingerprint});
}

void log_cluster_space(const Log& log, bool is_full) {
  if (is_full) {
    log.warn("cluster_space_low",
             {{"detail",
               "so many nodes lack space on their disks or are away that publishes at QoS 1 "
               "and 2 are refused everywhere; the page /cluster says which"}});
  } else {
    log.info("cluster_space_enough");
  }
}

}  // namespace godwit::node
