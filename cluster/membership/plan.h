// The plan decides the next State from one view of the cluster: the current state and the latest
// report from each address. The leader of the meta group proposes the result. Every other node
// calls the same function to tell its operator what the cluster waits for.
//
// The plan gives a replica up only while the other replicas of its group are a majority that runs,
// votes and has caught up (P-19). A wrong report can cost time or a copy, but no acknowledged
// entry: each group changes its configuration through its own log (next_configuration.h).
//
// The functions are pure.
#pragma once

#include <optional>

#include "cluster/membership/report.h"
#include "cluster/membership/wait.h"

namespace godwit::membership {

// At most one field is set. If none is, there is nothing to do, or a report is about to come.
struct Decision {
  std::optional<State> next;
  std::optional<Wait> wait;
};

// Each decision makes one kind of change, and the first of these that is possible: votes move
// (votes.h), a member is replaced or renewed, a removal advances (removal.h), a node is added,
// the feature level rises.
[[nodiscard]] Decision plan(const State& state, const Peers& peers, const Shape& shape);

// Returns whether the applicant at the node's address is that node, and only has to learn it.
[[nodiscard]] bool is_admitted(const State& state, const Node& node, const Report& applicant);

}  // namespace godwit::membership
