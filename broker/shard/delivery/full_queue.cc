#include "broker/shard/delivery/full_queue.h"

#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/routing/route_table.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {
namespace {

void announce(const DurableSession& session, TenantId marked, bool add, const Sessions& sessions,
              Effects& effects) {
  for (records::Subscribe::One& one : sessions.subscriptions(session)) {
    if (brings_messages(one) && !mqtt::TopicFilter::from_checked(one.filter).is_shared()) {
      effects.events.emplace_back(
          RouteChanged{routing::with_part(marked, session.row.part), std::move(one.filter), add});
    }
  }
}

RouteChanged route_of_full(const DurableSession& group, bool add) {
  const auto filter = mqtt::TopicFilter::from_checked(group.shared.begin()->first);
  return {routing::full_queues_of(group.row.tenant), std::string(filter.pattern()), add};
}

}  // namespace

std::vector<RouteChanged> own_routes_of(const DurableSession& session) {
  const records::SessionRow& row = session.row;
  std::vector<RouteChanged> routes;
  if (row.ended) {
    return routes;
  }
  if (is_of_group(row.client_id)) {
    if (row.is_full) {
      routes.push_back(route_of_full(session, true));
    }
    return routes;
  }
  if (!row.part.is_whole() && row.part.index == 0) {
    routes.push_back({routing::connectors_with(row.part.count), row.client_id});
  }
  if (session.is_history()) {
    routes.push_back({routing::kHistories, std::string(routing::kHistoryRoute)});
  }
  return routes;
}

void choose_when_full(DurableSession& group, std::string_view filter, records::WhenFull choice,
                      Sessions& sessions, Effects& effects) {
  const bool refuses = choice == records::WhenFull::kRefuse && !planted(Mutant::kFullGroupDrops);
  if (choice == records::WhenFull::kUnsaid || refuses == group.row.refuses) {
    return;
  }
  for (DurableSession* one = &group; one != nullptr; one = one->aside) {
    sessions.subscribe(*one, {std::string(filter), {}});
    one->row.refuses = refuses;
    sessions.touch(*one);
    review_fullness(*one, sessions, effects);
  }
}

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
  if (is_of_group(row.client_id)) {
    rare_branch<"a full group refuses">();
    effects.events.emplace_back(route_of_full(session, is_full));
  } else {
    announce(session, routing::full_queues_of(row.tenant), is_full, sessions, effects);
  }
}

}  // namespace godwit::shard
