// These routes start a trace or a watch on all nodes, read what it has seen, and stop it.
#include <fmt/format.h>

#include <algorithm>

#include "broker/admin/api/call.h"

namespace godwit::admin {

struct TraceBegun {
  std::string id;
  std::vector<Missing> missing;
};
GODWIT_FIELDS(TraceBegun, id, missing);

struct WatchedMessage {
  std::uint64_t time_ms = 0;  // It counts from 1970, by the clock of its node.
  std::string node;
  std::string client_id;  // It is empty if an operator or the broker has published.
  session::MessageFacts message;
};
GODWIT_FIELDS(WatchedMessage, time_ms, node, client_id, message);

template <class Item>
struct Seen {
  std::vector<Item> items;
  std::optional<std::string> next;  // It is null when the trace has ended, and all is read.
  std::uint64_t left_out = 0;       // This counts from the start of the trace.
  std::vector<Missing> missing;
};
using TraceEvents = Seen<TraceEventFacts>;
using WatchedMessages = Seen<WatchedMessage>;
GODWIT_FIELDS(TraceEvents, items, next, left_out, missing);
GODWIT_FIELDS(WatchedMessages, items, next, left_out, missing);

namespace {

// The nodes run traces and watches alike. These two types have the differences.
struct OfTrace {
  using Item = TraceEventFacts;
  static constexpr const char* kNoun = "trace";
  static Item item_of(TraceRecord record) { return std::move(record.event); }
};
struct OfWatch {
  using Item = WatchedMessage;
  static constexpr const char* kNoun = "watch";
  static Item item_of(TraceRecord record) {
    return {record.event.time_ms, std::move(record.event.node), std::move(record.event.client_id),
            std::move(record.message).value_or(session::MessageFacts())};
  }
};

// The noun is part of the id at the nodes, so the role for watches reaches no trace.
template <class Of>
std::string id_at_nodes(const std::string& id) {
  return Of::kNoun + id;
}

template <class Of>
std::unexpected<Problem> unknown_at_nodes() {
  return problem(kNotFound, fmt::format("No node that answers has this {}.", Of::kNoun));
}

template <class Of>
Outcome<TraceBegun> begin_at_nodes(const Call& call, TraceStart order) {
  const std::string id = fmt::format("{:016x}", call.host().random());
  order.id = id_at_nodes<Of>(id);
  order.filter = call.text("filter");
  order.per_second = call.number("per_second");
  auto gathered = call.ask(order);
  if (gathered.replies.empty()) {
    return problem(kRefused, fmt::format("No node has begun the {}.{}", Of::kNoun,
                                         sentences_about(gathered.missing)));
  }
  return TraceBegun{id, std::move(gathered.missing)};
}

Outcome<TraceBegun> start_trace(const Call& call) {
  const TraceStart order{.client_id = call.text("client_id"),
                         .host = call.text("address"),
                         .seconds = call.number("seconds"),
                         .shards_at = call.own_name()};
  if (order.client_id.empty() && call.text("filter").empty() && order.host.empty()) {
    return problem(kInvalid, "Name a client id, a topic filter or an address to follow.");
  }
  return begin_at_nodes<OfTrace>(call, order);
}

Outcome<TraceBegun> start_watch(const Call& call) {
  constexpr std::uint32_t kUnreadSeconds = 30;
  if (mqtt::TopicFilter::from_checked(call.text("filter")).is_shared()) {
    return problem(kInvalid, "A watch is no member of a shared group. Leave `$share/NAME/` out.");
  }
  return begin_at_nodes<OfWatch>(
      call, {.seconds = kUnreadSeconds, .payload_bytes = call.number("payload_bytes")});
}

template <class Of>
Outcome<Seen<typename Of::Item>> read_at_nodes(const Call& call) {
  auto question = call.cursor_as<TraceRead>();
  if (!question) {
    return fail(question.error());
  }
  *question = {id_at_nodes<Of>(call.text("id")), std::move(question->from), false};
  auto gathered = call.ask(*question);
  Seen<typename Of::Item> seen{.missing = std::move(gathered.missing)};
  bool is_known = false;
  bool goes_on = false;
  for (auto& [node, reply] : gathered.replies) {
    if (!reply.is_known) {
      seen.missing.push_back({node, fmt::format("It does not have this {}.", Of::kNoun)});
      continue;
    }
    is_known = true;
    goes_on = goes_on || !reply.has_ended;
    seen.left_out += reply.left_out;
    std::erase_if(question->from, [&name = node](const auto& one) { return one.node == name; });
    question->from.push_back({node, reply.next});
    for (TraceRecord& record : reply.records) {
      record.event.node = node;
      seen.items.push_back(Of::item_of(std::move(record)));
    }
  }
  if (!is_known) {
    return unknown_at_nodes<Of>();
  }
  std::ranges::stable_sort(seen.items, {}, &Of::Item::time_ms);
  if (goes_on) {
    seen.next = cursor_for(*question);
  }
  return seen;
}

template <class Of>
Outcome<Done> stop_at_nodes(const Call& call) {
  auto gathered = call.ask(TraceRead{.id = id_at_nodes<Of>(call.text("id")), .ends_it = true});
  if (std::ranges::none_of(gathered.replies, [](const auto& one) { return one.second.is_known; })) {
    return unknown_at_nodes<Of>();
  }
  return Done{fmt::format("The {} has ended.", Of::kNoun), std::move(gathered.missing)};
}

constexpr Parameter kPerSecondParameter{
    .name = "per_second",
    .type = Parameter::Type::kNumber,
    .help = "The most events of a node in a second; others are counted",
    .min = 1,
    .max = 1'000,
    .fallback = 100};

std::vector<Route> watch_routes() {
  using enum Parameter::Type;
  constexpr Parameter kId{.name = "id", .help = "The id of the watch", .is_required = true};
  return {
      {.method = "POST",
       .path = "watches",
       .summary = "Watch the messages that all nodes accept; it ends 30 s after its last read",
       .parameters = {{"filter", kFilter, "Only messages whose topic matches", true},
                      {.name = "payload_bytes",
                       .type = kNumber,
                       .help = kPayloadBytesParameter.help,
                       .max = kPayloadBytesParameter.max,
                       .fallback = 256},
                      kPerSecondParameter},
       .handler = &kHandler<start_watch>},
      {.method = "GET",
       .path = "watches/{id}",
       .summary = "Read the messages of a watch",
       .parameters = {kId, kCursorParameter},
       .handler = &kHandler<read_at_nodes<OfWatch>>},
      {.method = "DELETE",
       .path = "watches/{id}",
       .summary = "Stop a watch",
       .parameters = {kId},
       .handler = &kHandler<stop_at_nodes<OfWatch>>},
  };
}

}  // namespace

std::vector<Route> trace_routes() {
  using enum Parameter::Type;
  constexpr Parameter kId{.name = "id", .help = "The id of the trace", .is_required = true};
  const std::vector<Route> traces{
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
                      kPerSecondParameter},
       .handler = &kHandler<start_trace>,
       .needs_storage = true},
      {.method = "GET",
       .path = "traces/{id}",
       .role = Role::kSteer,
       .summary = "Read the events of a trace",
       .parameters = {kId, kCursorParameter},
       .handler = &kHandler<read_at_nodes<OfTrace>>},
      {.method = "DELETE",
       .path = "traces/{id}",
       .role = Role::kSteer,
       .summary = "Stop a trace",
       .parameters = {kId},
       .handler = &kHandler<stop_at_nodes<OfTrace>>},
  };
  return joined({traces, watch_routes()});
}

}  // namespace godwit::admin
