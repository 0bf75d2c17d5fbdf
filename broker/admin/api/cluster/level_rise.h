// Raises the feature level for an operator, and blocks until the outcome is known.
#pragma once

#include <cstdint>

#include "broker/admin/api/call.h"
#include "broker/admin/operations.h"

namespace godwit::admin {

// Succeeds at once if the level is `target` or higher.
[[nodiscard]] Outcome<LevelRaised> rise_to(const Call& call, std::uint32_t target);

}  // namespace godwit::admin
