// These functions publish for an operator, and wait until the messages are safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/admin/api/call.h"
#include "broker/front/packets/operator_publishes.h"

namespace godwit::admin {

struct Publication {
  std::string topic;
  std::string payload = {};
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  std::optional<std::uint32_t> expiry_seconds = {};
};

// Returns why this node would refuse such a PUBLISH now.
[[nodiscard]] Outcome<std::optional<front::Objection>> objection_to(
    const Call& call, const front::OperatorPublishes::Outline& outline);

// Returns when a client would have had the PUBACKs of all messages.
[[nodiscard]] Outcome<void> publish_all(const Call& call, TenantId tenant,
                                        const std::vector<Publication>& all);

}  // namespace godwit::admin
