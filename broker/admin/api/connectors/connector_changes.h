// These handlers change the connector that the argument `name` names. Each stores a record on a
// majority, which every node follows, and succeeds when the owner shows the result.
#pragma once

#include "broker/admin/api/call.h"

namespace godwit::admin {

struct ConnectorRemoved {
  std::string message;
  std::uint64_t discarded = 0;
};
GODWIT_FIELDS(ConnectorRemoved, message, discarded);

[[nodiscard]] Outcome<Done> set_connector(const Call& call);
[[nodiscard]] Outcome<Done> pause_connector(const Call& call);
[[nodiscard]] Outcome<Done> resume_connector(const Call& call);
[[nodiscard]] Outcome<ConnectorRemoved> remove_connector(const Call& call);

}  // namespace godwit::admin
