// Queue rules give some clients other queue limits than the general ones. They apply to
// sessions in shards, which store their limits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "broker/front/common/rates/selector.h"
#include "broker/records/group_list.h"
#include "broker/session/limits.h"

namespace godwit::front {

struct QueueLimits {
  std::uint32_t messages_max = 0;
  std::size_t bytes_max = 0;
  bool refuses = false;       // Publishes for a full queue are refused, and it drops nothing.
  bool dead_letters = false;  // A dropped message is published below $dead/.
  bool queues_qos0 = false;
  mqtt::Part part = {};            // Only a connector has parts.
  std::uint32_t keep_seconds = 0;  // Only a history has this.
};

struct QueueRule {
  Selector selector;
  QueueLimits limits;  // A limit of 0 stands for the general limit.
};

// Returns the limits of the first rule that matches, or the general limits.
[[nodiscard]] QueueLimits queue_limits_of(const Candidate& who, std::span<const QueueRule> rules,
                                          const session::SessionLimits& general);

// A GroupRule is a `[[group]]` table.
struct GroupRule {
  std::string subscription;  // It is a prefix if it ends in `*`.
  std::uint8_t parts = 1;
  records::WhenFull when_full = records::WhenFull::kUnsaid;
};

// Returns the first rule for this shared subscription, or one that says nothing.
[[nodiscard]] const GroupRule& group_rule_of(std::string_view filter,
                                             std::span<const GroupRule> rules);

}  // namespace godwit::front
