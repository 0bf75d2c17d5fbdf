// A skip makes dead letters of the messages that hold a connector up. It follows the connector to
// its next owner, and blocks.
#pragma once

#include <cstdint>
#include <string>

#include "broker/admin/api/call.h"

namespace godwit::admin {

struct ConnectorSkipped {
  std::string message;
  std::uint32_t skipped = 0;
};
GODWIT_FIELDS(ConnectorSkipped, message, skipped);

[[nodiscard]] Outcome<ConnectorSkipped> skip_messages(const Call& call);

}  // namespace godwit::admin
