// A queue announces its filters under marked tenants: while it is nearly full, so that the fronts
// refuse what matches (docs/internals/full-queues.md), and if it takes messages of QoS 0, so that
// they send it those (docs/internals/qos0-queues.md).
#pragma once

#include <string_view>
#include <vector>

#include "broker/shard/state/sessions.h"

namespace godwit::shard {

// Says whether a message of this cost is within the limits of the queue.
[[nodiscard]] inline bool fits_queue(const DurableSession& session, std::uint64_t bytes) {
  return session.queue.size() < session.row.queue_messages_max &&
         session.row.queued_bytes + bytes <= session.row.queue_bytes_max;
}

// QoS 0 fills only half of a queue. So it alone never pushes out an acknowledged message, and makes
// no queue refuse.
[[nodiscard]] inline bool has_room_for_qos0(const DurableSession& session, std::uint64_t bytes) {
  return session.queue.size() < session.row.queue_messages_max / 2 &&
         session.row.queued_bytes + bytes <= session.row.queue_bytes_max / 2;
}

// Visits the marked tenants under which a filter that brings messages is announced now. A shared
// one never is, because its messages go to other members.
template <class Visit>
void for_each_mark(const records::SessionRow& row, std::string_view filter, Visit visit) {
  if ((!row.is_full && row.queued_qos0 == records::QueuedQos0::kNone) ||
      mqtt::TopicFilter::from_checked(filter).is_shared()) {
    return;
  }
  const TenantId tenant = routing::with_part(row.tenant, row.part);
  if (row.is_full) {
    visit(routing::full_queues_of(tenant));
  }
  for (const bool retain : {false, true}) {
    if (takes(row.queued_qos0, retain)) {
      visit(routing::qos0_queues_of(tenant, retain));
    }
  }
}

// Returns the routes that a session has now without any subscription: that of a full group, those
// by which the first part of a connector tells the number of parts, and that it is a history.
[[nodiscard]] std::vector<RouteChanged> own_routes_of(const DurableSession& session);

// Sets what the full queue of a group does. `filter` is the shared subscription.
void choose_when_full(DurableSession& group, std::string_view filter, records::WhenFull choice,
                      Sessions& sessions, Effects& effects);
// Changes the choice, and with it the announcement.
void choose_qos0(DurableSession& session, records::QueuedQos0 choice, Sessions& sessions,
                 Effects& effects);
// Begins or ends the announcement after a change of the queue or of its limits.
void review_fullness(DurableSession& session, Sessions& sessions, Effects& effects);

}  // namespace godwit::shard
