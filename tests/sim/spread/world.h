// One run of the simulator: a cluster is spread, and then grows and shrinks (README.md).
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::spread_sim {

[[nodiscard]] testkit::SeedOutcome run_world(std::uint64_t seed, bool readable);

}  // namespace godwit::spread_sim
