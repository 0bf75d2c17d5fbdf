// One run of the cluster simulator: three brokers with a replica of every shard, clients that
// connect to any of them, and a network between the brokers that loses and delays. One node at a
// time is away: killed, without power, or cut off from the others. A seed decides everything.
//
// The invariants of a single node (tests/sim/node/world.h) must hold, whichever node a client uses:
// nothing acknowledged is lost, QoS 2 arrives once, order is kept, wills are published exactly if
// they are due, sessions follow their clients, and every client is served in the end.
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::cluster_sim {

[[nodiscard]] testkit::SeedOutcome run_world(std::uint64_t seed, bool readable);

}  // namespace godwit::cluster_sim
