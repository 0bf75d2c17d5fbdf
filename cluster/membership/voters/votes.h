// Every node has a replica of every group, and three of them vote. With four or five nodes, a vote
// can therefore move without any data. This file decides where the votes should be:
//
// 1. A group has three votes as soon as three nodes can have them, and one if the cluster has fewer
//    than three nodes. Two votes would tolerate no failure either, and would need both nodes.
// 2. A vote leaves a node that is unfit for it, if a fit node can take it.
// 3. While nothing else happens, votes move until each group has as many zones as it can, and then
//    until the numbers of the nodes differ by at most one.
//
// A spread cluster moves a vote only with its replica (spread/moves.h).
//
// The functions are pure.
#pragma once

#include <cstdint>
#include <vector>

#include "cluster/membership/report.h"

namespace godwit::membership {

// The standings are ordered: if a group has too few fit nodes, the first ones are relieved first.
enum class Standing : std::uint8_t {
  kGone,  // See Peer::is_gone. No member hears the node either.
  kStopping,
  kRetiring,
  kIncomplete,  // See is_complete.
  kLacksSpace,
  kAbsent,  // The node has not reported for a short time. It keeps its votes, and gets no more.
  kFit,
};

[[nodiscard]] Standing standing_of(const State& state, const Peers& peers, const Node& node);

// Returns the placement with the votes where they should be now.
[[nodiscard]] std::vector<raft::Configuration> place_votes(const State& state, const Peers& peers);

// Returns whether a node that stops should go on for now, because votes move from it or with its
// help. That is never so in a spread cluster.
[[nodiscard]] bool is_needed(const State& state, const Peers& peers, const Node& node);

// Returns the node that should lead each shard, by group. The numbers are as even as the votes
// allow. No node is chosen for the meta group.
[[nodiscard]] std::vector<NodeId> place_leaders(const State& state);

// Puts the leader first in the goal of each shard. Those of `former` stay as far as the numbers
// allow; it may be empty.
void choose_leaders(const std::vector<Goal>& former, State& state);

}  // namespace godwit::membership
