// Queue rules give some users or client ids other queue limits than the general ones. They apply to
// sessions in shards, which store their limits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "broker/session/limits.h"

namespace godwit::front {

struct QueueLimits {
  std::uint32_t messages_max = 0;
  std::size_t bytes_max = 0;
  bool refuses = false;       // Publishes for a full queue are refused, and it drops nothing.
  bool dead_letters = false;  // A dropped message is published below $dead/.
};

struct QueueRule {
  // An empty name matches every client, and a name that ends in `*` is a prefix.
  std::string user;
  std::string client_id;
  QueueLimits limits;  // A limit of 0 stands for the general limit.
};

// Returns the limits of the first rule that matches, or the general limits. An anonymous client has
// an empty `user`, and matches no rule that names a user.
[[nodiscard]] QueueLimits queue_limits_of(std::string_view user, std::string_view client_id,
                                          std::span<const QueueRule> rules,
                                          const session::SessionLimits& general);

}  // namespace godwit::front
