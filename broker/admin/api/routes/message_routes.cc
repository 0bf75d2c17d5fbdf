// These routes publish, and explain the way of a message.
#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/admin/agent/scans.h"
#include "broker/admin/api/routes/explanation.h"
#include "broker/admin/api/routes/publishing.h"
#include "broker/mqtt/text/queue_prefix.h"

namespace godwit::admin {
namespace {

std::optional<std::uint32_t> expiry_of(const Call& call) {
  return call.has("expiry_seconds") ? std::optional(call.number("expiry_seconds")) : std::nullopt;
}

Outcome<Done> publish_one(const Call& call) {
  Publication one{call.text("topic"), call.text("payload"),
                  static_cast<mqtt::Qos>(call.number("qos")), call.flag("retain"), expiry_of(call)};
  const bool has_base64 = call.has("payload_base64");
  if (has_base64 && (call.has("payload") || call.text("encoding") == "text")) {
    return problem(kInvalid, "Give `payload_base64` or `payload`, not both.");
  }
  if (has_base64 || call.text("encoding") == "base64") {
    const auto bytes = from_base64(has_base64 ? call.text("payload_base64") : one.payload);
    if (!bytes) {
      return problem(kInvalid, "The payload must be Base64 with padding.");
    }
    one.payload = as_text(*bytes);
  }
  const auto objection = objection_to(
      call, {mqtt::TopicName::from_checked(one.topic), one.qos, one.retain, one.payload.size()});
  if (!objection || *objection) {
    return objection ? problem(kRefused, (*objection)->sentence) : fail(objection.error());
  }
  Done done{one.qos == mqtt::Qos::kAtMostOnce ? "The message is published at QoS 0."
                                              : "The message is published and acknowledged."};
  return after(publish_all(call, TenantId(), {one}), done);
}

// A publisher whose session has a grant is judged under it, unless the call names another user.
Outcome<access::Principal> publisher_of(const Call& call) {
  access::Principal named{TenantId(), call.text("publisher_user")};
  if (call.text("publisher").empty()) {
    return named;
  }
  const auto found = look_up(call, {.client_id = call.text("publisher")});
  if (!found) {
    return fail(found.error());
  }
  const Holding* its = found->judge();
  if (its == nullptr || its->grant.empty() ||
      (!named.anonymous() && named.user_name.view() != its->session.user)) {
    return named;
  }
  return access::Principal{TenantId(), its->session.user, grant_from_text(its->grant)};
}

void judge_publisher(const Call& call, const access::Policy& policy,
                     const access::Principal& principal, Situation& situation) {
  const std::string publisher = call.text("publisher");
  const access::Subject subject{principal, publisher};
  const mqtt::TopicName topic = situation.message.topic;
  const auto request = access::Request::to_publish(situation.message.qos, call.flag("retain"));
  situation.publisher_rights = describe_rights(policy, subject, request, topic);
  situation.is_own_message = publisher == call.text("client_id");
  if ((call.has("publisher") || call.has("publisher_user")) &&
      !policy.authorize(subject, request, topic)) {
    situation.publisher_denied_by = policy.deciding_rule(subject, request, topic).value_or("");
  }
}

// Looks for Situation::queue_filter. It is only a hint, so a failure leaves it out.
std::optional<std::string> find_queue_filter(const Call& call) {
  const std::string topic = std::string(mqtt::kQueuePrefix) + call.text("topic");
  const auto found = look_up(call, {call.text("client_id"), topic, {}, 1});
  const Holding* holding = found ? found->holding() : nullptr;
  if (holding == nullptr || holding->subscriptions.empty()) {
    return std::nullopt;
  }
  const std::string& filter = holding->subscriptions.front().filter;
  return filter.starts_with(mqtt::kQueuePrefix) ? std::optional(filter) : std::nullopt;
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
  const auto publisher = publisher_of(call);
  if (!publisher) {
    return fail(publisher.error());
  }
  judge_publisher(call, *access->policy, *publisher, situation);
  situation.publisher_may_get_grant = publisher->grant.empty() && access->policy->uses_grants() &&
                                      !access->has_user(publisher->user_name.view());
  if (const Holding* holding = situation.client.holding(); access->bans != nullptr) {
    situation.ban = access->bans->find(
        {id, holding != nullptr ? holding->session.user : std::string_view(), {}},
        call.host().now());
  }
  // A second look would wait again for a missing node.
  if (const Holding* holding = situation.client.holding();
      holding != nullptr && holding->subscriptions.empty() && situation.client.missing.empty()) {
    situation.queue_filter = find_queue_filter(call);
  }
  return explain(situation);
}

using Kind = Parameter::Type;
constexpr Parameter kQosParameter{.name = "qos",
                                  .type = Kind::kNumber,
                                  .help = "The QoS of the message",
                                  .max = 2,
                                  .fallback = 1};
constexpr Parameter kRetainParameter{"retain", Kind::kFlag, "The message is to be retained"};
constexpr Parameter kExpiryParameter{"expiry_seconds", Kind::kNumber,
                                     "Its Message Expiry Interval"};

}  // namespace

std::vector<Route> message_routes() {
  std::vector<Route> all;
  all.push_back(
      {.method = "POST",
       .path = "publish",
       .role = Role::kSteer,
       .command = "publish",
       .summary = "Publish a message, whatever the rules say",
       .parameters =
           {kTopicParameter,
            {.name = "payload", .help = "The payload", .is_private = true, .takes_json = true},
            {.name = "payload_base64",
             .help = "The payload in Base64, instead of `payload`",
             .is_private = true},
            {.name = "encoding",
             .type = Kind::kChoice,
             .help = "How the payload is written; else as text",
             .choices = "text base64"},
            kQosParameter,
            kRetainParameter,
            kExpiryParameter},
       .handler = &kHandler<publish_one>,
       .reads_replicas = false});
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
                 .handler = &kHandler<explain_message>,
                 .needs_storage = true});
  return all;
}

}  // namespace godwit::admin
