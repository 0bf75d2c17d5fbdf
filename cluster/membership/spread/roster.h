// The roster of a spread cluster is the set of nodes that belong into its ring. A node leaves it
// when it retires or is lost, and enters it whenever it reports. At least three nodes always stay.
//
// The functions are pure.
#pragma once

#include "cluster/membership/report.h"

namespace godwit::membership {

// Returns whether the ring of the spread state has other nodes or zones than it should.
[[nodiscard]] bool has_stale_ring(const State& state, const Peers& peers);

// Gives the state the zones that its nodes report, the ring of its roster, and the goals for that.
// The state is spread afterwards. Three of its nodes do not retire.
void renew_ring(const Peers& peers, State& state);

}  // namespace godwit::membership
