#include "broker/front/common/queue_rules.h"

#include <algorithm>

namespace godwit::front {
namespace {

bool fits_queue_pattern(std::string_view name, std::string_view pattern) {
  if (pattern.ends_with('*')) {
    return !name.empty() && name.starts_with(pattern.substr(0, pattern.size() - 1));
  }
  return pattern.empty() || name == pattern;
}

}  // namespace

QueueLimits queue_limits_of(std::string_view user, std::string_view client_id,
                            std::span<const QueueRule> rules,
                            const session::SessionLimits& general) {
  const auto first = std::ranges::find_if(rules, [&](const QueueRule& rule) {
    return fits_queue_pattern(user, rule.user) && fits_queue_pattern(client_id, rule.client_id);
  });
  const QueueLimits own = first == rules.end() ? QueueLimits() : first->limits;
  return {.messages_max = own.messages_max != 0 ? own.messages_max : general.queue_messages_max,
          .bytes_max = own.bytes_max != 0 ? own.bytes_max : general.queue_bytes_max,
          .refuses = own.refuses,
          .dead_letters = own.dead_letters};
}

}  // namespace godwit::front
