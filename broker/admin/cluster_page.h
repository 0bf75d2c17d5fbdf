// The JSON of /cluster and of /api/v1/cluster. An unknown value is null.
#pragma once

#include "broker/admin/json.h"
#include "broker/admin/operations.h"

namespace godwit::admin {

GODWIT_FIELDS(ClusterReplicas, voting, following, copying, missing, receiving, copied_bytes);
GODWIT_FIELDS(ClusterWait, reason, address, detail);
GODWIT_FIELDS(ClusterOutage, shards, absent, needed, lost, excluded);
GODWIT_FIELDS(MemberFacts, node, address, id, disk, state, reaches, clients, shards_led, zone,
              moves_clients, replicas, replicas_held, replicas_to_move, shards);
GODWIT_FIELDS(ClusterFacts, nodes, version, level, rebalancing, waits_for, outage, available_level,
              next_level, role, edge_nodes, copies, is_spread, failures_tolerated, replicas_to_move,
              founded_at);
GODWIT_FIELDS(CopiesSet, copies, changed, replicas_to_move, message);
GODWIT_FIELDS(LevelRaised, level, raised, message);

}  // namespace godwit::admin
