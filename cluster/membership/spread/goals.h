// The goals say where each group of a spread cluster belongs. They are chosen once for each ring,
// and stored in the state, so that a look at a settled cluster costs next to nothing.
//
// Each shard gets a set of neighbours in the ring (ring.h). The choice evens out the numbers of
// replicas, as far as the zones allow and the copying is worth it. A replica that is being filled
// counts as being there. The meta group gets five neighbours, or as many as a shard if the nodes or
// zones allow no five.
//
// The function is pure.
#pragma once

#include <vector>

#include "cluster/membership/state.h"

namespace godwit::membership {

// Gives the state a ring of `nodes`, which are at least State::copies, and the goals for that ring.
void set_goals(std::vector<NodeId> nodes, State& state);

}  // namespace godwit::membership
