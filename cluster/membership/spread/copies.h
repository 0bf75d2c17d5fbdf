// An operator chooses between three and five copies of each shard. This file says when a cluster
// can keep five.
//
// The functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "cluster/membership/report.h"
#include "cluster/membership/state.h"

namespace godwit::membership {

enum class CopiesRefusal : std::uint8_t { kTooFew, kZones };

// Judges by the nodes that are fit, apart from `without`. The feature level does not matter here.
[[nodiscard]] std::optional<CopiesRefusal> hindrance_of_five(const State& state, const Peers& peers,
                                                             NodeId without = {});
// Returns the other number of copies for which a member asks, if the cluster can keep it.
[[nodiscard]] std::optional<std::size_t> due_copies(const State& state, const Peers& peers);
// Returns sentences that tell an operator what to do.
[[nodiscard]] std::string_view describe(CopiesRefusal refusal);

}  // namespace godwit::membership
