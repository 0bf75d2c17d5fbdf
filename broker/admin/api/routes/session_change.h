// Changes the session of one client for an operator, and returns when a majority has stored that.
//
// The node with the connection makes the change, as the session's owner. For an absent client, this
// node sends a command under the epoch that it has read. A client may come or go meanwhile, and a
// leader may change, so the attempt is repeated until this node's replica shows the result.
#pragma once

#include "broker/admin/api/call.h"
#include "broker/front/connections/steering/steering.h"

namespace godwit::admin {

// The call has the argument `filter` for kUnsubscribe.
[[nodiscard]] Outcome<Done> change_session(const Call& call, front::Steering::Act act,
                                           const std::string& client_id);

}  // namespace godwit::admin
