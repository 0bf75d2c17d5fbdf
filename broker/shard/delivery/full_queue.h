// A queue that refuses announces its filters while it is nearly full. The fronts then refuse the
// publishes that match (docs/internals/full-queues.md).
#pragma once

#include <string_view>

#include "broker/shard/state/sessions.h"

namespace godwit::shard {

// Says whether a message of this cost is within the limits of the queue.
[[nodiscard]] inline bool fits_queue(const DurableSession& session, std::uint64_t bytes) {
  return session.queue.size() < session.row.queue_messages_max &&
         session.row.queued_bytes + bytes <= session.row.queue_bytes_max;
}

// Says whether a filter that brings messages is announced now. A shared one never is, because its
// messages go to other members.
[[nodiscard]] inline bool is_announced(const DurableSession& session, std::string_view filter) {
  return session.row.is_full && !mqtt::TopicFilter::from_checked(filter).is_shared();
}

// Begins or ends the announcement after a change of the queue or of its limits.
void review_fullness(DurableSession& session, Sessions& sessions, Effects& effects);

}  // namespace godwit::shard
