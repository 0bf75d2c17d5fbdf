#include "broker/shard/delivery/full_queue.h"

#include <utility>

#include "broker/routing/route_table.h"

namespace godwit::shard {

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
  for (records::Subscribe::One& one : sessions.subscriptions(session)) {
    if (brings_messages(one) && !mqtt::TopicFilter::from_checked(one.filter).is_shared()) {
      effects.events.emplace_back(
          RouteChanged{routing::full_queues_of(row.tenant), std::move(one.filter), is_full});
    }
  }
}

}  // namespace godwit::shard
