// The plan decides the next State from one view of the cluster: the current state and the latest
// report from each address. The leader of the meta group proposes the result. Every other node
// calls the same function to tell its operator what the cluster waits for.
//
// The plan gives a replica up only while the other replicas of its group are a majority that runs,
// votes and has caught up (P-19). A wrong report can cost time or a copy, but no acknowledged
// entry: each group changes its configuration through its own log (voters/next_configuration.h).
//
// The functions are pure.
#pragma once

#include <optional>

#include "cluster/membership/contacts/edges.h"
#include "cluster/membership/report.h"
#include "cluster/membership/wait.h"

namespace godwit::membership {

// If no field is set, there is nothing to do, or a report is about to come. Both are set only if
// replicas move, or edge nodes come or go, while something else waits.
struct Decision {
  std::optional<State> next;
  std::optional<Wait> wait;
};

// An Occasion says who plans, and when. It matters only in a spread cluster.
struct Occasion {
  // Only the meta leader proposes. The others skip the search for new goals, so their `next` says
  // no more than that a change is due.
  bool proposes = true;
  bool may_move = true;  // Moves pause for a moment after a change (Membership::kMovePause).
};

// Each decision makes one kind of change, and the first of these that is possible: votes move
// (voters/votes.h), a member is replaced or renewed, a removal advances (removal.h), the cluster
// becomes spread, nodes are added, the copies or the ring change, replicas move (spread/moves.h),
// the feature level rises, any number of edge nodes go and come.
[[nodiscard]] Decision plan(const State& state, const Peers& peers, const Shape& shape,
                            Occasion occasion = {});

// Returns whether three nodes stay and every group has three votes. A cluster becomes spread only
// then, and only with Feature::kSpread.
[[nodiscard]] bool has_nodes_to_spread(const State& state);

}  // namespace godwit::membership
