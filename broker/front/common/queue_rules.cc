#include "broker/front/common/queue_rules.h"

#include <algorithm>

namespace godwit::front {

QueueLimits queue_limits_of(const Candidate& who, std::span<const QueueRule> rules,
                            const session::SessionLimits& general) {
  const auto first = std::ranges::find_if(
      rules, [&](const QueueRule& rule) { return rule.selector.matches(who); });
  const QueueLimits own = first == rules.end() ? QueueLimits() : first->limits;
  return {.messages_max = own.messages_max != 0 ? own.messages_max : general.queue_messages_max,
          .bytes_max = own.bytes_max != 0 ? own.bytes_max : general.queue_bytes_max,
          .refuses = own.refuses,
          .dead_letters = own.dead_letters,
          .queues_qos0 = own.queues_qos0};
}

const GroupRule& group_rule_of(std::string_view filter, std::span<const GroupRule> rules) {
  static const GroupRule kNone;
  const auto first = std::ranges::find_if(rules, [&](const GroupRule& rule) {
    return access::fits_pattern(filter, rule.subscription);
  });
  return first == rules.end() ? kNone : *first;
}

}  // namespace godwit::front
