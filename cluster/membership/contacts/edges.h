// This part of the plan admits all edge applicants, and drops all edge nodes that are gone.
//
// The functions are pure.
#pragma once

#include <optional>

#include "cluster/membership/wait.h"

namespace godwit::membership {

// Returns the next state if edge nodes come or go. Names an applicant that has to wait, unless
// `wait` has a value already.
[[nodiscard]] std::optional<State> change_edges(const State& state, const Peers& peers,
                                                const Shape& shape, std::optional<Wait>& wait);

// Returns why the state has no room for a further edge node at the address.
[[nodiscard]] std::optional<Obstacle> hindrance_of_edge(const State& state, const Address& address,
                                                        const Shape& shape);

}  // namespace godwit::membership
