// These routes publish, explain the way of a message, and read and delete retained messages.
#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/admin/agent/scans.h"
#include "broker/admin/api/routes/explanation.h"
#include "broker/admin/api/routes/publishing.h"
#include "broker/front/connections/steering/directory.h"

namespace godwit::admin {

// Each front is the home of some topics.
struct RetainedCursor {
  std::uint16_t fronts = 0;
  std::uint16_t front = 0;
  std::string after;
};
GODWIT_FIELDS(RetainedCursor, fronts, front, after);

struct Deletion {
  std::uint64_t deleted = 0;
  std::optional<std::string> next;  // The time has run out, and this cursor continues the work.
  std::vector<Missing> missing;
};
GODWIT_FIELDS(Deletion, deleted, next, missing);

namespace {

std::optional<std::uint32_t> expiry_of(const Call& call) {
  return call.has("expiry_seconds") ? std::optional(call.number("expiry_seconds")) : std::nullopt;
}

Outcome<Done> publish_one(const Call& call) {
  Publication one{call.text("topic"), call.text("payload"),
                  static_cast<mqtt::Qos>(call.number("qos")), call.flag("retain"), expiry_of(call)};
  if (call.text("encoding") == "base64") {
    const auto bytes = from_base64(one.payload);
    if (!bytes) {
      return problem(kInvalid, "`payload` must be Base64 with padding.");
    }
    one.payload = as_text(*bytes);
  }
  const auto objection = objection_to(
      call, {mqtt::TopicName::from_checked(one.topic), one.qos, one.retain, one.payload.size()});
  if (!objection || *objection) {
    return objection ? problem(kRefused, std::string((*objection)->sentence))
                     : fail(objection.error());
  }
  Done done{one.qos == mqtt::Qos::kAtMostOnce ? "The message is published at QoS 0."
                                              : "The message is published and acknowledged."};
  return after(publish_all(call, TenantId(), {one}), done);
}

void judge_publisher(const Call& call, const access::Policy& policy, Situation& situation) {
  const std::string publisher = call.text("publisher");
  const access::Principal principal{TenantId(), call.text("publisher_user")};
  const access::Subject subject{principal, publisher};
  const mqtt::TopicName topic = situation.message.topic;
  situation.is_own_message = publisher == call.text("client_id");
  if ((call.has("publisher") || call.has("publisher_user")) &&
      !policy.authorize(subject, access::Action::kPublish, topic)) {
    situation.publisher_denied_by =
        policy.deciding_rule(subject, access::Action::kPublish, topic).value_or("");
  }
}

Outcome<Explanation> explain_message(const Call& call) {
  constexpr std::uint32_t kMatchesMax = 1'000;
  const std::string topic = call.text("topic");
  const std::string id = call.text("client_id");
  Situation situation{
      .message = {mqtt::TopicName::from_checked(topic), static_cast<mqtt::Qos>(call.number("qos")),
                  call.flag("retain"), call.number("bytes")},
      .expiry_seconds = expiry_of(call)};
  const auto objection = objection_to(call, situation.message);
  auto found = objection ? look_up(call, {id, topic, {}, kMatchesMax}) : fail(objection.error());
  if (!found) {
    return fail(found.error());
  }
  // The broker itself publishes below $SYS, at QoS 0.
  if (topic.starts_with("$SYS/") && !call.has("publisher") && !call.has("publisher_user")) {
    situation.message.qos = mqtt::Qos::kAtMostOnce;
  } else {
    situation.objection = *objection;
  }
  situation.client = *std::move(found);
  situation.has_leaders =
      std::ranges::count(situation.client.missing, call.own_name(), &Missing::node) == 0;
  const std::shared_ptr<const AccessState> access = call.host().access();
  judge_publisher(call, *access->policy, situation);
  if (const Holding* holding = situation.client.holding(); access->bans != nullptr) {
    situation.ban = access->bans->find(
        {id, holding != nullptr ? holding->session.user : std::string_view(), {}},
        call.host().now());
  }
  return explain(situation);
}

// --- retained messages ---------------------------------------------------------------------------

// Reads up to `read.count_max` messages from `at` on. At the end, `at.front` is the number of
// fronts.
Outcome<std::vector<session::MessageFacts>> read_retained(const Call& call,
                                                          front::Directory::RetainedRead read,
                                                          RetainedCursor& at) {
  if (mqtt::TopicFilter::from_checked(read.filter).is_shared()) {
    return problem(kInvalid, "A shared subscription has no retained messages.");
  }
  std::vector<session::MessageFacts> all;
  const std::size_t limit = read.count_max;
  const Instant until = call.host().now() + kPageTime;
  PageRoom room(limit);
  while (at.front < call.host().shape().front_count && !room.is_full() &&
         call.host().now() < until) {
    const std::size_t before = all.size();
    read.count_max = limit - before;
    read.after = at.after;
    bool has_more = false;
    const auto visited =
        call.visits().front(ThreadIndex(at.front), [&](front::Front& front, front::Turn& turn) {
          has_more = front.directory(turn).read_retained(read, all);
        });
    if (!visited) {
      return fail(visited.error());
    }
    at.after = has_more ? read.after : "";
    at.front = static_cast<std::uint16_t>(at.front + (has_more ? 0 : 1));
    for (std::size_t index = before; index < all.size(); ++index) {
      room.take(all[index].topic.size() + all[index].payload.size());
    }
  }
  return all;
}

Outcome<RetainedCursor> retained_cursor_of(const Call& call) {
  const std::uint16_t fronts = call.host().shape().front_count;
  auto at = call.cursor_as<RetainedCursor>();
  if (at && at->fronts != 0 && at->fronts != fronts) {
    return problem(kGone, "The cursor is from a node with other io_threads. Begin again.");
  }
  return at ? RetainedCursor{fronts, at->front, at->after} : at;
}

std::optional<std::string> next_of(const RetainedCursor& at) {
  return at.front < at.fronts ? std::optional(cursor_for(at)) : std::nullopt;
}

Outcome<Page<session::MessageFacts>> list_retained(const Call& call) {
  auto at = retained_cursor_of(call);
  const std::string filter = call.has("filter") ? call.text("filter") : "#";
  auto items =
      at ? read_retained(call, {filter, call.number("limit"), call.number("payload_bytes")}, *at)
         : fail(at.error());
  if (!items) {
    return fail(items.error());
  }
  Page<session::MessageFacts> page{.items = *std::move(items), .next = next_of(*at)};
  call.note_if_behind(page.missing);
  return page;
}

Outcome<session::MessageFacts> show_retained(const Call& call) {
  const std::string topic = call.text("topic");
  if (topic.starts_with("$share/")) {
    return problem(kNotFound, "The topic has no retained message.");
  }
  std::vector<session::MessageFacts> found;
  front::Directory::RetainedRead read{topic, 1, call.number("payload_bytes")};
  const auto visited = call.visits().front(
      call.visits().home_of(topic), [&](front::Front& front, front::Turn& turn) {
        static_cast<void>(front.directory(turn).read_retained(read, found));
      });
  if (visited && found.empty()) {
    std::vector<Missing> missing;
    call.note_if_behind(missing);
    return problem(missing.empty() ? kNotFound : kUnavailable,
                   "The topic has no retained message." + sentences_about(missing));
  }
  return visited ? Outcome<session::MessageFacts>(std::move(found.front())) : fail(visited.error());
}

Outcome<Deletion> delete_retained(const Call& call) {
  constexpr std::size_t kBatch = 256;
  const std::string filter = call.text("filter");
  if (filter.find_first_not_of("+#/") == std::string::npos && filter.ends_with('#') &&
      !call.flag("everything")) {
    return problem(kRefused, "This filter names no level. Set `everything` if that is meant.");
  }
  if (filter.starts_with("$SYS")) {
    return problem(kRefused, "The topics below $SYS belong to the broker.");
  }
  auto at = retained_cursor_of(call);
  if (!at) {
    return fail(at.error());
  }
  Deletion deletion;
  const Instant until = call.host().now() + kChangeTime / 2;
  while (at->front < at->fronts && call.host().now() < until) {
    const auto found = read_retained(call, {filter, kBatch}, *at);
    if (!found) {
      return fail(found.error());
    }
    std::vector<Publication> removals;
    for (const session::MessageFacts& one : *found) {
      removals.push_back({.topic = one.topic, .retain = true});
    }
    if (const auto published = publish_all(call, TenantId(), removals); !published) {
      return fail(published.error());
    }
    deletion.deleted += removals.size();
  }
  deletion.next = next_of(*at);
  call.note_if_behind(deletion.missing);
  return deletion;
}

using Kind = Parameter::Type;
constexpr Parameter kTopicParameter{"topic", Kind::kTopic, "The topic name", true};
constexpr Parameter kQosParameter{.name = "qos",
                                  .type = Kind::kNumber,
                                  .help = "The QoS of the message",
                                  .max = 2,
                                  .fallback = 1};
constexpr Parameter kRetainParameter{"retain", Kind::kFlag, "The message is to be retained"};
constexpr Parameter kExpiryParameter{"expiry_seconds", Kind::kNumber,
                                     "Its Message Expiry Interval"};

std::vector<Route> retained_routes() {
  return {
      {.method = "GET",
       .path = "retained",
       .command = "retained list",
       .summary = "List retained messages",
       .parameters = {{"filter", Kind::kFilter, "Only topics that match; else #"},
                      kPayloadBytesParameter,
                      kLimitParameter,
                      kCursorParameter},
       .columns = "topic qos payload_bytes expires_in_seconds encoding payload",
       .handler = &kHandler<list_retained>},
      {.method = "GET",
       .path = "retained/message",
       .command = "retained show",
       .summary = "Show the retained message of a topic",
       .parameters = {kTopicParameter,
                      {.name = "payload_bytes",
                       .type = Kind::kNumber,
                       .help = "The most bytes to show of the payload",
                       .max = std::uint64_t{4} << 20U,
                       .fallback = std::uint64_t{64} << 10U}},
       .handler = &kHandler<show_retained>},
      {.method = "DELETE",
       .path = "retained",
       .role = Role::kSteer,
       .command = "retained delete",
       .summary = "Delete retained messages by publishing empty ones, which subscribers get",
       .parameters = {{"filter", Kind::kFilter, "A topic, or a filter for many", true},
                      {"everything", Kind::kFlag, "Agree to a filter such as #"},
                      kCursorParameter},
       .handler = &kHandler<delete_retained>},
  };
}

}  // namespace

std::vector<Route> message_routes() {
  std::vector<Route> all = retained_routes();
  all.push_back({.method = "POST",
                 .path = "publish",
                 .role = Role::kSteer,
                 .command = "publish",
                 .summary = "Publish a message, whatever the rules say",
                 .parameters = {kTopicParameter,
                                {.name = "payload", .help = "The payload", .is_private = true},
                                {.name = "encoding",
                                 .type = Kind::kChoice,
                                 .help = "How the payload is written; else as text",
                                 .choices = "text base64"},
                                kQosParameter,
                                kRetainParameter,
                                kExpiryParameter},
                 .handler = &kHandler<publish_one>});
  all.push_back({.method = "GET",
                 .path = "explain",
                 .command = "explain",
                 .summary = "Say whether a message that is published now would reach a client",
                 .parameters = {kClientParameter,
                                kTopicParameter,
                                kQosParameter,
                                {"bytes", Kind::kNumber, "The size of its payload"},
                                kRetainParameter,
                                kExpiryParameter,
                                {"publisher", Kind::kText, "The client id of its publisher"},
                                {"publisher_user", Kind::kText, "The user name of its publisher"}},
                 .handler = &kHandler<explain_message>});
  return all;
}

}  // namespace godwit::admin
