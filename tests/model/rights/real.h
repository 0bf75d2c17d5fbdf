// Turns the model's rules and claims into the broker's.
#pragma once

#include <memory>

#include "broker/access/rules/policy.h"
#include "tests/model/rights/reading.h"

namespace godwit::rights {

[[nodiscard]] std::shared_ptr<const access::Policy> policy_of(const Rules& rules);
[[nodiscard]] access::Principal principal_of(const Standing& standing);

}  // namespace godwit::rights
