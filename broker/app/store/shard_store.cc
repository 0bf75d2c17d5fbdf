#include "broker/app/store/shard_store.h"

#include "broker/shard_server/common/settings.h"

namespace godwit::app {

std::vector<FoundShard> create_shards(const ClusterPlan& plan, std::uint16_t count,
                                      replica::CommitCycle& cycle, const storage::Batch& beside) {
  const raft::Configuration members = plan.replicas();
  const raft::ReplicaId self(plan.self.value());
  std::vector<replica::NewReplica> replicas;
  std::vector<FoundShard> shards;
  for (std::uint16_t number = 0; number < count; ++number) {
    const ShardId shard(number);
    replicas.push_back({shard_server::group_of(shard), self, members});
    FoundShard& found = shards.emplace_back(FoundShard{shard, self, {}, 0});
    found.recovered.applied.configuration = members;
  }
  cycle.create(replicas, beside);
  return shards;
}

}  // namespace godwit::app
