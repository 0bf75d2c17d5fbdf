// Checks whether a single register or queue could have given the answers that the clients saw.
//
// Registers: P. Gibbons and E. Korach, "Testing Shared Memories" (1997), for values written once.
// Queues: T. Henzinger, A. Sezgin, V. Vafeiadis, "Aspect-Oriented Linearizability Proofs" (2013).
// Both are exact, with unanswered operations too, and take n log n steps.
#pragma once

#include <optional>
#include <string>

#include "tests/sim/raft/history.h"

namespace godwit::sim {

// Checks each object of a history separately. Returns a description of the violation, if any.
[[nodiscard]] std::optional<std::string> check_linearizable(const History& history);

}  // namespace godwit::sim
