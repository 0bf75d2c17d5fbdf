// These figures tell an operator how safe a cluster is, and how far its moves have come. They count
// the meta group like a shard, and hold for a cluster that is not spread too.
//
// The functions are pure.
#pragma once

#include <cstddef>

#include "cluster/membership/report.h"

namespace godwit::membership {

// Returns how many further nodes may fail, whichever they are, while each group keeps a majority.
[[nodiscard]] std::size_t failures_tolerated(const State& state, const Peers& peers);

// Returns the number of replicas that still have to come, or to go if those are more in a group. It
// is 0 exactly if the placement has reached the goals, or if the cluster is not spread.
[[nodiscard]] std::size_t replicas_to_move(const State& state);
[[nodiscard]] std::size_t replicas_to_move(const State& state, raft::GroupId group);
// Returns the number of replicas that still have to leave the node.
[[nodiscard]] std::size_t replicas_to_move_from(const State& state, NodeId node);

}  // namespace godwit::membership
