// One run of the simulator of shard servers: three nodes with a replica of every shard. One node at
// a time is away, and comes back after the others have dropped the log that it lacks. A seed
// decides everything.
//
// At the end, all stores must hold the same rows and none of another generation, the fronts' routes
// must be right on every node, and every node must have all that was acknowledged. At all times, a
// start must find no damage and no shard server may give up.
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::shard_server::server_sim {

[[nodiscard]] testkit::SeedOutcome run_world(std::uint64_t seed);

}  // namespace godwit::shard_server::server_sim
