#include "broker/admin/api/routes/explanation.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace godwit::admin {
namespace {

std::string by_rule(const std::optional<std::string>& rule) {
  return rule && !rule->empty() ? fmt::format("The rule `{}` denies it.", *rule)
                                : "No rule allows it.";
}

// Names the authenticator of `who`, and the claims on which the deciding rule rests.
std::string by_login(std::string_view who, const std::optional<RightsFacts>& rights) {
  if (!rights) {
    return {};
  }
  std::string text =
      fmt::format(" The authenticator `{}` has accepted the {}", rights->authenticator, who);
  if (!rights->claims.empty()) {
    text += fmt::format(
        ", and the rule that {} the topic {} `{}`", rights->allowed ? "allows" : "denies",
        rights->is_of_login ? "comes from" : "rests on", fmt::join(rights->claims, "` and `"));
  }
  return text + ".";
}

// Says why the client is not connected, if that is known.
std::string why_away(const Situation& situation) {
  if (situation.ban) {
    return fmt::format(" A ban of its {} keeps it out.",
                       *situation.ban == access::BanKind::kClient ? "client id" : "user");
  }
  const LookReply& fronts = situation.client.fronts;
  const bool is_refused = fronts.refused && (!fronts.closed || fronts.refused->milliseconds_ago <
                                                                   fronts.closed->milliseconds_ago);
  const std::optional<session::ClosingFacts>& last = is_refused ? fronts.refused : fronts.closed;
  if (!last) {
    return {};
  }
  return fmt::format(" Its last connection was {} by the {} {} s ago: {}.",
                     is_refused ? "refused" : "closed", last->by, last->milliseconds_ago / 1'000,
                     last->reason);
}

std::string hint_at_queue(const Situation& situation) {
  if (!situation.queue_filter) {
    return {};
  }
  return fmt::format(
      " `{}` is an ordinary filter. It joins a shared group if the client subscribes again at a "
      "node with mqtt.queue_prefix = true.",
      *situation.queue_filter);
}

std::optional<Explanation> explain_publish(const Situation& situation) {
  if (situation.objection) {
    return Explanation{"refused", std::string(situation.objection->reason),
                       situation.objection->sentence};
  }
  if (situation.publisher_denied_by) {
    const char* caveat =
        situation.publisher_rights
            ? ""
            : " No grant of it is known, so roles and rules from an authenticator were not judged.";
    return Explanation{
        situation.publisher_may_get_grant ? "unknown" : "refused", "publisher_not_authorized",
        "The publisher may not use the topic. " + by_rule(situation.publisher_denied_by) + caveat};
  }
  if (!situation.has_leaders) {
    return Explanation{"unknown", "no_leader",
                       "This node lacks the leaders of some shards. It acknowledges no message for "
                       "them until a majority is back."};
  }
  return std::nullopt;
}

// A queue charges a little more than the packet's size.
bool is_full_for(const session::QueueFacts& queue, std::size_t bytes) {
  return queue.messages >= queue.messages_max || queue.bytes + bytes > queue.bytes_max;
}

Explanation explain_queue(const Situation& situation, const session::QueueFacts& queue,
                          std::size_t bytes) {
  const bool is_connected = situation.client.fronts.connection.has_value();
  const std::string why =
      is_connected ? fmt::format("The client is behind: {} messages are in flight, and {} wait.",
                                 queue.in_flight, queue.messages)
                   : "The client is not connected." + why_away(situation);
  if (situation.expiry_seconds == 0U) {
    return {"dropped", "expired", why + " A message with an expiry of 0 does not wait."};
  }
  if (queue.messages_max == 0 || bytes > queue.bytes_max) {
    return {"dropped", "queue_full", why + " The message alone exceeds the limits of its queue."};
  }
  if (is_full_for(queue, bytes)) {
    return {"queued", "queue_full",
            fmt::format("{} Its queue is full with {} messages of {} bytes, so the oldest is "
                        "dropped for this one.",
                        why, queue.messages, queue.bytes)};
  }
  return {"queued", is_connected ? "behind" : "absent",
          why + (situation.expiry_seconds
                     ? fmt::format(" The message expires after {} s.", *situation.expiry_seconds)
                     : "")};
}

// Whether a message is dropped between nodes depends on the moment, so recent drops are the sign.
std::optional<Explanation> explain_links(const Situation& situation) {
  const LinkDrops& drops = situation.client.fronts.link_drops;
  if (situation.is_own_message || !(drops.node_full || drops.overtaken)) {
    return std::nullopt;
  }
  return Explanation{
      "unknown", drops.node_full ? "node_full" : "overtaken",
      fmt::format("It may be lost if it is published at another node. In the last {} s, QoS 0 "
                  "messages were dropped because {}.",
                  kLinkDropsTime.count(),
                  drops.node_full ? "a link between nodes was full or down"
                                  : "they came after their publishers had moved to other nodes")};
}

Explanation explain_at_most_once(const Situation& situation) {
  const LookReply& fronts = situation.client.fronts;
  if (!fronts.connection) {
    return {"unrouted", "absent_at_qos_0",
            "The client is not connected, and QoS 0 does not wait." + why_away(situation)};
  }
  if (fronts.connection->unsent_bytes >= fronts.connection->unsent_bytes_max) {
    return {"dropped", "write_buffer_full",
            fmt::format("The client does not read: {} bytes wait for its socket.",
                        fronts.connection->unsent_bytes)};
  }
  if (fronts.connection->unsent_bytes > 0 && fronts.is_over_budget) {
    return {"dropped", "memory_budget",
            "The client is behind, and its node uses more than limits.memory_budget_bytes."};
  }
  return explain_links(situation).value_or(
      Explanation{"delivered", "connected", "The client gets it at once, at QoS 0."});
}

Explanation explain_delivery(const Situation& situation, const Holding& holding,
                             const session::SubscriptionFacts& subscription) {
  const LookReply& fronts = situation.client.fronts;
  const bool is_shared = mqtt::TopicFilter::from_checked(subscription.filter).is_shared();
  const Holding& judged = *situation.client.judge();
  if (!judged.may_see) {
    return {"dropped", "not_authorized",
            "The client may not see the topic. " + by_rule(judged.rule)};
  }
  if (!fronts.connection && holding.session.connected) {
    return {"unknown", "node_away", "The node that has the client's connection does not show it."};
  }
  const auto qos = mqtt::lower(situation.message.qos, static_cast<mqtt::Qos>(subscription.qos));
  const std::size_t bytes =
      session::publish_size(situation.message.topic, qos, situation.message.payload_bytes);
  if (fronts.connection && bytes > fronts.connection->maximum_packet_size.value_or(UINT32_MAX)) {
    return {"dropped", is_shared ? "refused_by_share" : "too_large",
            fmt::format("The packet has {} bytes, and the client takes {}.{}", bytes,
                        *fronts.connection->maximum_packet_size,
                        is_shared ? " Another member of the group may take it." : "")};
  }
  if (is_shared) {
    return {"shared", fronts.connection ? "one_member" : "absent",
            fronts.connection
                ? "One member of the shared group gets it, perhaps another one."
                : "The client is not connected, so the group prefers another member."};
  }
  if (qos == mqtt::Qos::kAtMostOnce) {
    return explain_at_most_once(situation);
  }
  const session::QueueFacts& queue = holding.session.queue;
  // Only a session in a front queues for a full write buffer.
  if (!fronts.connection || !queue.sends_at_once ||
      (!holding.session.shard &&
       fronts.connection->unsent_bytes >= fronts.connection->unsent_bytes_max)) {
    return explain_queue(situation, queue, bytes);
  }
  return {"delivered", "connected",
          fmt::format("The client gets it at once, at QoS {}.", static_cast<int>(qos))};
}

Explanation explain_reception(const Situation& situation) {
  const Holding* holding = situation.client.holding();
  if (holding == nullptr && !situation.client.missing.empty()) {
    return {"unknown", "node_away", "The client has no stored session, and a node is missing."};
  }
  if (holding == nullptr) {
    return {"unrouted", "no_session",
            "No client with this id is connected or has a session." + why_away(situation)};
  }
  std::vector<session::SubscriptionFacts> matching = holding->subscriptions;
  if (matching.empty()) {
    return {"unrouted", "no_subscription",
            fmt::format("None of the client's {} subscriptions matches the topic.{}",
                        holding->session.subscriptions, hint_at_queue(situation))};
  }
  std::erase_if(matching,
                [&](const auto& one) { return one.no_local && situation.is_own_message; });
  if (matching.empty()) {
    return {"unrouted", "no_local", "The client has asked not to get its own messages.",
            holding->subscriptions.front()};
  }
  // MQTT-3.3.4-2: the highest QoS of all matching subscriptions counts.
  const session::SubscriptionFacts best = std::ranges::max(matching, {}, [](const auto& one) {
    return std::tuple(!mqtt::TopicFilter::from_checked(one.filter).is_shared(), one.qos);
  });
  Explanation explanation = explain_delivery(situation, *holding, best);
  explanation.subscription = best;
  return explanation;
}

}  // namespace

Explanation explain(const Situation& situation) {
  const std::optional<Explanation> refused = explain_publish(situation);
  Explanation explanation = refused ? *refused : explain_reception(situation);
  explanation.missing = situation.client.missing;
  if (const Holding* judged = situation.client.judge(); judged != nullptr && !refused) {
    explanation.rights = judged->rights;
  }
  explanation.publisher_rights = situation.publisher_rights;
  explanation.detail +=
      by_login("client", explanation.rights) + by_login("publisher", explanation.publisher_rights);
  return explanation;
}

}  // namespace godwit::admin
