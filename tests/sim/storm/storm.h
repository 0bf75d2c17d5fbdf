// One run of the storm simulator. README.md says what happens in it and what must hold.
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::storm_sim {

[[nodiscard]] testkit::SeedOutcome run_storm(std::uint64_t seed, bool readable);

}  // namespace godwit::storm_sim
