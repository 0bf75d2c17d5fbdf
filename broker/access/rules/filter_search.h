// Judges a topic filter. The room's README has the argument. The code is pure, and private to the
// room.
#pragma once

#include "broker/access/rules/policy.h"
#include "broker/access/rules/rule_set.h"

namespace godwit::access {

[[nodiscard]] FilterAccess access_of(const RuleSet& rules, const Subject& subject,
                                     mqtt::TopicFilter filter, FilterBudget& budget);
// See Policy::admits.
[[nodiscard]] bool admits_packet(const RuleSet& rules, const Subject& subject,
                                 mqtt::TopicFilter filter, mqtt::Qos qos, FilterBudget& budget);

}  // namespace godwit::access
