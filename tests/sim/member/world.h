// One run of the simulator of membership. A seed decides everything; README.md lists the events.
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::member_sim {

[[nodiscard]] testkit::SeedOutcome run_world(std::uint64_t seed, bool readable);

}  // namespace godwit::member_sim
