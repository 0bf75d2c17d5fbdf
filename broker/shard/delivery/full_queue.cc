#include "broker/shard/delivery/full_queue.h"

#include <utility>

#include "broker/routing/route_table.h"

namespace godwit::shard {
namespace {

void announce(const DurableSession& session, TenantId marked, bool add, const Sessions& sessions,
              Effects& effects) {
  for (records::Subscribe::One& one : sessions.subscriptions(session)) {
    if (brings_messages(one) && !mqtt::TopicFilter::from_checked(one.filter).is_shared()) {
      effects.events.emplace_back(RouteChanged{marked, std::move(one.filter), add});
    }
  }
}

}  // namespace

void choose_qos0(DurableSession& session, records::QueuedQos0 choice, Sessions& sessions,
                 Effects& effects) {
  const records::QueuedQos0 before = std::exchange(session.row.queued_qos0, choice);
  for (const bool retain : {false, true}) {
    if (takes(before, retain) != takes(choice, retain)) {
      announce(session, routing::qos0_queues_of(session.row.tenant, retain), takes(choice, retain),
               sessions, effects);
    }
  }
}

void review_fullness(DurableSession& session, Sessions& sessions, Effects& effects) {
  records::SessionRow& row = session.row;
  // The refusal begins when a tenth is left, and ends when more than a quarter is.
  const std::uint64_t part = row.is_full ? 4 : 10;
  const auto is_near = [&](std::uint64_t used, std::uint64_t limit) {
    return used >= limit - limit / part;
  };
  const bool is_full = row.refuses && !session.queue.empty() &&
                       (is_near(session.queue.size(), row.queue_messages_max) ||
                        is_near(row.queued_bytes, row.queue_bytes_max));
  if (std::exchange(row.is_full, is_full) == is_full) {
    return;
  }
  sessions.touch(session);
  announce(session, routing::full_queues_of(row.tenant), is_full, sessions, effects);
}

}  // namespace godwit::shard
