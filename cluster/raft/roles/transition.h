// A role returns a Transition to request the next role, because it cannot replace itself while its
// own method runs.
#pragma once

#include <variant>

#include "cluster/raft/types/ids.h"

namespace godwit::raft {

struct Stay {};
// The term stays the same: a higher term is handled before a message reaches a role.
struct BecomeFollower {
  ReplicaId leader;  // 0: not known.
};
struct Campaign {
  bool pre_vote = true;
  bool transfer = false;
};
struct BecomeLeader {};

using Transition = std::variant<Stay, BecomeFollower, Campaign, BecomeLeader>;

}  // namespace godwit::raft
