// One run of the simulator of shard servers: three nodes with a replica of every shard, of which
// one at a time is away, and comes back after the others have dropped the log that it lacks. A seed
// decides everything.
//
// What must hold at the end: all stores hold the same rows, and none of another generation; what
// fronts were told of routes is true on every node; everything that was acknowledged is on every
// node. And always: a start finds no damage, and no shard server gives up.
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::shard_server {

[[nodiscard]] testkit::SeedOutcome run_world(std::uint64_t seed);

}  // namespace godwit::shard_server
