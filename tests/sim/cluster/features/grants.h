// The access rules of the simulated cluster, and a user whose rights come only from a grant.
#pragma once

#include <memory>
#include <string_view>

#include "broker/access/rules/policy.h"
#include "tests/testkit/front_world.h"

namespace godwit::cluster_sim {

// After the extra rules, anonymous clients may do everything and read dead letters. No rule allows
// a user without a tenant anything. Throws std::runtime_error if a rule is wrong.
[[nodiscard]] std::shared_ptr<const access::Policy> sim_policy(std::string_view extra_rules_first);

// Gives the user "guest" a grant for everything except receiving t/2. That needs feature level 3.
void use_grants(testkit::FrontWorld& node);

}  // namespace godwit::cluster_sim
