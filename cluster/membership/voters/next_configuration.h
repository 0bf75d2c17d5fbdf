// The leader of a group compares the group's configuration with its target, and takes one step. It
// keeps no memory of a change, so the next leader continues wherever the last one ended.
//
//   voters a b c ──► learner d is added ──► d catches up ──► voters a b d, by a joint change
//
// A leader never takes its own vote away, because the group would then wait for an election. It
// hands the group to a voter that stays, and promotes one first if there is none.
//
// The functions are pure.
#pragma once

#include <functional>
#include <optional>

#include "cluster/raft/types/configuration.h"

namespace godwit::membership {

// A LedGroup is what a leader knows of its group. The references last for one call.
struct LedGroup {
  const raft::Configuration& current;
  const raft::Configuration& target;
  raft::ReplicaId leader;
  std::function<bool(raft::ReplicaId)> has_caught_up;
};

// Returns the voter that has to lead, if the target has no vote for the leader.
[[nodiscard]] std::optional<raft::ReplicaId> next_leader(const LedGroup& group);

// Returns the configuration to propose, or nothing if the leader has to wait, has to hand over, or
// is done.
[[nodiscard]] std::optional<raft::Configuration> next_configuration(const LedGroup& group);

}  // namespace godwit::membership
