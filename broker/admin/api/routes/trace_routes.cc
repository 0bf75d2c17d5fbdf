// These routes start a trace on all nodes, read its events, and stop it.
#include <fmt/format.h>

#include <algorithm>

#include "broker/admin/api/call.h"

namespace godwit::admin {

struct TraceBegun {
  std::string id;
  std::vector<Missing> missing;
};
GODWIT_FIELDS(TraceBegun, id, missing);

struct TraceEvents {
  std::vector<TraceEventFacts> items;
  std::optional<std::string> next;  // It is null when the trace has ended, and all is read.
  std::uint64_t left_out = 0;       // This counts from the start of the trace.
  std::vector<Missing> missing;
};
GODWIT_FIELDS(TraceEvents, items, next, left_out, missing);

namespace {

Outcome<TraceBegun> start_trace(const Call& call) {
  const TraceStart order{fmt::format("{:016x}", call.host().random()),
                         call.text("client_id"),
                         call.text("filter"),
                         call.text("address"),
                         call.number("seconds"),
                         call.number("per_second"),
                         call.own_name()};
  if (order.client_id.empty() && order.filter.empty() && order.host.empty()) {
    return problem(kInvalid, "Name a client id, a topic filter or an address to follow.");
  }
  auto gathered = call.ask(order);
  if (gathered.replies.empty()) {
    return problem(kRefused, "No node has begun the trace." + sentences_about(gathered.missing));
  }
  return TraceBegun{order.id, std::move(gathered.missing)};
}

Outcome<TraceEvents> read_trace(const Call& call) {
  auto question = call.cursor_as<TraceRead>();
  if (!question) {
    return fail(question.error());
  }
  *question = {call.text("id"), std::move(question->from), false};
  auto gathered = call.ask(*question);
  TraceEvents events{.missing = std::move(gathered.missing)};
  bool is_known = false;
  bool goes_on = false;
  for (auto& [node, reply] : gathered.replies) {
    if (!reply.is_known) {
      events.missing.push_back({node, "It does not have this trace."});
      continue;
    }
    is_known = true;
    goes_on = goes_on || !reply.has_ended;
    events.left_out += reply.left_out;
    std::erase_if(question->from, [&name = node](const auto& one) { return one.node == name; });
    question->from.push_back({node, reply.next});
    for (TraceEventFacts& event : reply.events) {
      events.items.emplace_back(std::move(event)).node = node;
    }
  }
  if (!is_known) {
    return problem(kNotFound, "No node that answers has this trace.");
  }
  std::ranges::stable_sort(events.items, {}, &TraceEventFacts::time_ms);
  if (goes_on) {
    events.next = cursor_for(*question);
  }
  return events;
}

Outcome<Done> stop_trace(const Call& call) {
  auto gathered = call.ask(TraceRead{.id = call.text("id"), .ends_it = true});
  if (std::ranges::none_of(gathered.replies, [](const auto& one) { return one.second.is_known; })) {
    return problem(kNotFound, "No node that answers has this trace.");
  }
  return Done{"The trace has ended.", std::move(gathered.missing)};
}

}  // namespace

std::vector<Route> trace_routes() {
  using enum Parameter::Type;
  constexpr Parameter kId{.name = "id", .help = "The id of the trace", .is_required = true};
  return {
      {.method = "POST",
       .path = "traces",
       .role = Role::kSteer,
       .command = "trace",
       .summary = "Follow a client, topic or address on all nodes: each packet and each drop",
       .parameters = {{"client_id", kText, "Only this client"},
                      {"filter", kFilter, "Only messages whose topic matches"},
                      {"address", kHost, "Only connections from this IP address"},
                      {.name = "seconds",
                       .type = kNumber,
                       .help = "How long the trace runs",
                       .min = 1,
                       .max = 3'600,
                       .fallback = 60},
                      {.name = "per_second",
                       .type = kNumber,
                       .help = "The most events of a node in a second; others are counted",
                       .min = 1,
                       .max = 1'000,
                       .fallback = 100}},
       .handler = &kHandler<start_trace>},
      {.method = "GET",
       .path = "traces/{id}",
       .role = Role::kSteer,
       .summary = "Read the events of a trace",
       .parameters = {kId, kCursorParameter},
       .handler = &kHandler<read_trace>},
      {.method = "DELETE",
       .path = "traces/{id}",
       .role = Role::kSteer,
       .summary = "Stop a trace",
       .parameters = {kId},
       .handler = &kHandler<stop_trace>},
  };
}

}  // namespace godwit::admin
