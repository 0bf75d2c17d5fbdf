// The JSON of /cluster and of /api/v1/cluster. Unlike in `Cluster`, an unknown value is null.
#pragma once

#include "broker/admin/json.h"
#include "broker/admin/operations.h"

namespace godwit::admin {

struct MemberFacts {
  std::uint64_t node = 0;
  std::string address;
  std::optional<std::uint64_t> id;
  std::optional<std::string> disk;
  std::string state;
  std::vector<std::uint64_t> reaches;
  std::uint64_t clients = 0;
  std::uint64_t shards_led = 0;
  std::optional<std::string> zone;
  bool moves_clients = false;
  std::optional<ClusterReplicas> replicas;
};

struct ClusterFacts {
  std::vector<MemberFacts> nodes;
  std::uint64_t version = 0;
  std::uint32_t level = 0;
  bool rebalancing = false;
  std::optional<ClusterWait> waits_for;
  std::optional<ClusterOutage> outage;
};

GODWIT_FIELDS(ClusterReplicas, voting, following, copying, missing, receiving, copied_bytes);
GODWIT_FIELDS(ClusterWait, reason, address, detail);
GODWIT_FIELDS(ClusterOutage, shards, absent, needed);
GODWIT_FIELDS(MemberFacts, node, address, id, disk, state, reaches, clients, shards_led, zone,
              moves_clients, replicas);
GODWIT_FIELDS(ClusterFacts, nodes, version, level, rebalancing, waits_for, outage);

[[nodiscard]] inline ClusterFacts page_of(const Cluster& cluster) {
  const auto known = []<class T>(const T& value) {
    return value != T() ? std::optional(value) : std::nullopt;
  };
  ClusterFacts page{{},           cluster.version, cluster.level, cluster.is_rebalancing,
                    cluster.wait, cluster.outage};
  for (const ClusterNode& one : cluster.nodes) {
    page.nodes.push_back({one.node, one.address, known(one.id), known(one.disk), one.state,
                          one.reaches, one.clients, one.shards_led, known(one.zone),
                          one.moves_clients, one.replicas});
  }
  return page;
}

}  // namespace godwit::admin
