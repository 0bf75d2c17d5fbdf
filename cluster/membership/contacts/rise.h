// A cluster rises to a feature level in two steps, so that no earlier version ever reads its
// formats. One rise may skip levels.
//
//   1. Each storage node promises the level: it marks its store, which earlier versions refuse from
//      then on, and reports that. The node that the operator asks begins, and the others follow it.
//   2. When all of them have promised, the plan puts the level into the state.
//
// A node uses the formats when it has stored that state. Every other member can store them by
// then, even if it learns of the state later.
//
// An edge node has no store, and its id stands for one process. So it only has to know the level:
// at both steps if it is a member, and afterwards to be admitted.
//
// The functions are pure.
#pragma once

#include <cstdint>
#include <optional>

#include "cluster/membership/wait.h"

namespace godwit::membership {

// Returns a member that does not report, or does not know the level. No node promises it then.
[[nodiscard]] std::optional<Wait> hindrance_of_rising(const State& state, const Peers& peers,
                                                      std::uint32_t level);

// These are the levels that the storage nodes promise. A node without a report promises 0.
struct Promises {
  std::uint32_t lowest = 0;
  std::uint32_t highest = 0;
};
[[nodiscard]] Promises promises_of(const State& state, const Peers& peers);

}  // namespace godwit::membership
