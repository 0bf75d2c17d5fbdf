// A replica of a spread cluster moves towards its goal in three steps, and each is a state:
//
//   voters a b c, learner d ──► voters a b d, learner c ──► voters a b d
//                        d is whole          a, b and d are settled
//
// A voter is settled when it has stored the state, has caught up, and has neither applied nor
// logged other voters than the placement. The leader is one of these voters, so it no longer works
// towards an older placement. Only then is any replica dropped.
//
// The function is pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>

#include "cluster/membership/wait.h"

namespace godwit::membership {

// A node gets a further replica only while it fills fewer than this many. A group without a
// majority copies nothing, and does not count.
inline constexpr std::size_t kCopiesUnderWayMax = 4;

struct Moves {
  std::map<raft::GroupId, raft::Configuration> targets;  // These groups take a step now.
  std::optional<Wait> wait;  // This keeps another group from its next step.
};

// The state is spread.
[[nodiscard]] Moves next_moves(const State& state, const Peers& peers);

}  // namespace godwit::membership
