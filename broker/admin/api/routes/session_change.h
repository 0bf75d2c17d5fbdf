// Changes the session of one client for an operator, and returns when a majority has stored that.
//
// The node with the connection makes the change, as the session's owner. For an absent client, this
// node sends a command under the epoch that it has read. A client may come or go meanwhile, and a
// leader may change, so the attempt is repeated until this node's replica shows the result.
#pragma once

#include "broker/admin/api/call.h"
#include "broker/front/connections/steering/steering.h"

namespace godwit::admin {

struct Clearing {
  std::string message;
  std::uint64_t left = 0;           // So many messages have yet to be dropped.
  std::optional<std::string> next;  // This is the cursor of the next step.
  std::vector<Missing> missing;
};
GODWIT_FIELDS(Clearing, message, left, next, missing);

// With the argument `cursor`, this takes one step. Without it, only an empty queue is a success.
[[nodiscard]] Outcome<Clearing> clear_queue(const Call& call, const std::string& client_id);

// The call has the argument `filter` for kUnsubscribe.
[[nodiscard]] Outcome<Done> change_session(const Call& call, front::Steering::Act act,
                                           const std::string& client_id);

}  // namespace godwit::admin
