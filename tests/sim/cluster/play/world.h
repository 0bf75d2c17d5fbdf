// Plays one script: starts the nodes, carries out the lines, checks liveness while faults stay,
// heals all, and asks the judge.
#pragma once

#include "tests/sim/cluster/judge/outcome.h"
#include "tests/sim/cluster/script/script.h"

namespace godwit::cluster_sim {

// If `readable` is true, it prints every event. The count "trace" is a hash of all packets.
[[nodiscard]] Outcome play(const Script& script, bool readable = false);

}  // namespace godwit::cluster_sim
