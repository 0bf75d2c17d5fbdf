// These routes read, plot and replay histories.
#include "broker/admin/agent/scans.h"
#include "broker/admin/api/history/history_read.h"
#include "broker/admin/api/history/plot.h"
#include "broker/admin/api/history/replay.h"
#include "broker/connector/field.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::admin {

struct PastMessage {
  std::string time;
  std::string position;  // A read that starts here gets the next message.
  session::MessageFacts message;
};
GODWIT_FIELDS(PastMessage, time, position, message);

GODWIT_FIELDS(PlotBucket, time_milliseconds, count, min, mean, max);
struct PastPlot {
  std::vector<PlotBucket> buckets;
  std::uint64_t bucket_milliseconds = 0;
  std::uint64_t without_number = 0;  // So many messages have no finite number there.
  bool is_complete = false;          // If false, the time for the request has ended first.
};
GODWIT_FIELDS(PastPlot, buckets, bucket_milliseconds, without_number, is_complete);

namespace {

constexpr Duration kPastReadTime = std::chrono::seconds(3);

Outcome<Page<PastMessage>> read_past(const Call& call) {
  const auto cursor = call.cursor();
  const auto until = cursor ? HistoryRead::until_of(call) : fail(cursor.error());
  if (!until) {
    return fail(until.error());
  }
  HistoryRead read(call, {call.text("name"), call.text("filter"),
                          cursor->empty() ? call.text("start") : *cursor, *until});
  Page<PastMessage> page;
  PageRoom room(call.number("limit"));
  const Instant deadline = call.host().now() + kPastReadTime;
  auto item = read.peek(deadline);
  for (; item && *item != nullptr && !room.is_full(); item = read.peek(deadline)) {
    const records::MessageRecord record = front::read_record((*item)->record);
    const mqtt::Publish message = front::to_publish(record, (*item)->age);
    PastMessage& one = page.items.emplace_back(
        PastMessage{connector::time_text(records::to_milliseconds((*item)->time)),
                    (*item)->position, session::describe(message, call.number("payload_bytes"))});
    one.message.qos = record.was_qos0 ? 0 : one.message.qos;
    room.take(one.message.topic.size() + one.message.payload.size() + one.position.size());
    read.pop();
  }
  if (!item) {
    return fail(item.error());
  }
  if (!read.is_at_end()) {
    page.next = cursor_for(read.position());
  }
  return page;
}

Outcome<PastPlot> plot_past(const Call& call) {
  const auto until = HistoryRead::until_of(call);
  if (!until) {
    return fail(until.error());
  }
  HistoryRead read(call, {call.text("name"), call.text("topic"), call.text("start"), *until});
  const std::string field = call.text("field");
  const Instant deadline = call.host().now() + kPastReadTime;
  Plot plot;
  std::uint64_t without_number = 0;
  auto item = read.peek(deadline);
  for (; item && *item != nullptr && call.host().now() < deadline; item = read.peek(deadline)) {
    if (const auto value =
            number_in_payload(as_text(front::read_record((*item)->record).payload), field)) {
      plot.add(records::to_milliseconds((*item)->time), *value);
    } else {
      ++without_number;
    }
    read.pop();
  }
  if (!item) {
    return fail(item.error());
  }
  return PastPlot{plot.buckets(), plot.bucket_milliseconds(), without_number, read.is_at_end()};
}

}  // namespace

std::vector<Route> past_routes() {
  constexpr Parameter kName{
      .name = "name", .help = "The name of the history", .is_required = true, .max = 48};
  return {
      {.method = "GET",
       .path = "histories/{name}/messages",
       .command = "histories read",
       .summary = "List the messages of a history, oldest first",
       .parameters = {kName, kHistoryFilterParameter, kStartParameter, kUntilParameter,
                      kPayloadBytesParameter, kLimitParameter, kCursorParameter},
       .columns = "time message.topic message.encoding message.payload",
       .handler = &kHandler<read_past>,
       .reads_replicas = false},
      {.method = "GET",
       .path = "histories/{name}/plot",
       .summary = "Reduce the numbers of a topic's past to at most 500 buckets",
       .parameters = {kName,
                      kTopicParameter,
                      {.name = "field",
                       .help = "The path of a JSON field, as in a.b; else the whole payload",
                       .max = 256},
                      kStartParameter,
                      kUntilParameter},
       .handler = &kHandler<plot_past>,
       .reads_replicas = false},
      // A replay may send a target anything that the history has.
      {.method = "POST",
       .path = "connectors/{name}/replay",
       .role = Role::kAll,
       .command = "connectors replay",
       .summary = "Give a connector the messages of a history again, with new ids and their times",
       .parameters =
           {{.name = "name", .help = "The name of the connector", .is_required = true, .max = 48},
            {.name = "history", .help = "The name of the history", .is_required = true, .max = 48},
            kHistoryFilterParameter,
            kStartParameter,
            kUntilParameter,
            kCursorParameter},
       .handler = &kHandler<replay_history>,
       .needs_storage = true},
  };
}

}  // namespace godwit::admin
