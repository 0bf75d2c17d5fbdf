// A node takes these steps by itself, without a request, before it is ready or publishes letters.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "broker/admin/agent/problem.h"

namespace godwit::admin {

enum class LetterStep : std::uint8_t {
  kFindQueue,  // The outcome says whether the queue of dead letters takes them.
  kReserve,    // It ends when all nodes that answer have the record of $dead/ in force.
};

// Any thread may call these.
using LetterStepDone = std::function<void(const Outcome<bool>&)>;
// It gets the connectors that have subscribed in all their parts, or that a person has to mend.
using SettledFound = std::function<void(const std::set<std::string>&)>;

}  // namespace godwit::admin
