// The leader of a group compares the group's configuration with its target, and takes one step. It
// keeps no memory of a change, so the next leader continues wherever the last one ended.
//
//   voters a b c ──► learner d is added ──► d catches up ──► voters a b d, by a joint change
//
// The function is pure.
#pragma once

#include <functional>
#include <optional>

#include "cluster/raft/types/configuration.h"

namespace godwit::membership {

// Returns the configuration to propose, or nothing if the leader has to wait or is done.
[[nodiscard]] std::optional<raft::Configuration> next_configuration(
    const raft::Configuration& current, const raft::Configuration& target,
    const std::function<bool(raft::ReplicaId)>& has_caught_up);

}  // namespace godwit::membership
