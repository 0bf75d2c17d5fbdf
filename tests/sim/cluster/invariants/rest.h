// These statements must come to hold when no fault is left. Each function returns what is still
// wrong; empty means nothing.
#pragma once

#include "tests/sim/cluster/invariants/members.h"
#include "tests/sim/cluster/nodes/brokers.h"

namespace godwit::cluster_sim {

// The nodes that run are ready, and agree on a placement that each group has applied. A group has
// three votes, or one among fewer nodes. Unless the cluster is spread, the votes are in as many
// zones as possible, and without zones they are shared evenly.
[[nodiscard]] std::string look_at_placement(Brokers& brokers, const MemberInvariants& members);
// No publish, request, outbox or will waits.
[[nodiscard]] std::string look_at_waits(Brokers& brokers);
// The client's session has no message left to deliver.
[[nodiscard]] std::string look_at_queue(Brokers& brokers, const History& history,
                                        const std::string& client_id);
// Every replica has written and applied the whole log of its leader.
[[nodiscard]] std::string look_at_logs(Brokers& brokers);
// Asks the nodes to save their state. Then the replicas of a shard have the same rows, no store has
// rows or payloads that nothing uses, and all fronts have the routes of the shards.
[[nodiscard]] std::string look_at_stores(Brokers& brokers, const History& history);

}  // namespace godwit::cluster_sim
