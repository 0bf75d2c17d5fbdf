// A node takes these steps by itself, without a request, before it publishes dead letters.
#pragma once

#include <cstdint>
#include <functional>

#include "broker/admin/agent/problem.h"

namespace godwit::admin {

enum class LetterStep : std::uint8_t {
  kFindQueue,  // The outcome says whether the queue of dead letters takes them.
  kReserve,    // It ends when all nodes that answer have the record of $dead/ in force.
};

// Any thread may call it.
using LetterStepDone = std::function<void(const Outcome<bool>&)>;

}  // namespace godwit::admin
