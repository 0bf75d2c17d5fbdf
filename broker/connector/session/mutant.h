// The planted bugs of this room (base/mutant.h). tests/sim/cluster finds them.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::connector {

enum class Mutant : std::uint32_t {
  kAcksBeforeTarget = 700,  // A message is acknowledged before the target has it.
};

}  // namespace godwit::connector
