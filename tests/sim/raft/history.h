// The operations of the simulated cluster's clients and their results, as seen from outside.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"

namespace godwit::sim {

// Registers hold a number, 0 at first; a queue gives out its numbers in the order they came in.
// Every value that is written or put is used once in a run and is not 0.
enum class OperationKind : std::uint8_t { kWrite, kRead, kPut, kTake };

struct Operation {
  std::uint32_t client = 0;
  OperationKind kind = OperationKind::kWrite;
  std::uint32_t object = 0;    // Which register, or which queue.
  std::uint64_t argument = 0;  // Written or put.
  std::uint64_t result = 0;    // Value read or taken; 0 for an unwritten register or empty queue.
  Instant invoked;
  std::optional<Instant> completed;  // Empty if unanswered: it may take effect at any later time.
};

using History = std::vector<Operation>;

}  // namespace godwit::sim
