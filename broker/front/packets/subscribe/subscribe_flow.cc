#include "broker/front/packets/subscribe/subscribe_flow.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/front/common/mutant.h"
#include "broker/front/fanout/shared/group_storage.h"
#include "broker/mqtt/text/queue_prefix.h"

namespace godwit::front {
namespace {

using mqtt::ReasonCode;

// The front evaluates at most this many filters of one SUBSCRIBE, or as many as a client's
// subscription limit if that is higher. So one packet cannot cause a million authorization checks.
constexpr std::size_t kFiltersAsked = 1'000;
constexpr std::size_t kLoggedFilterBytes = 200;

// Returns the SUBACK code for this protocol version. MQTT 3.1.1 has one failure code. MQTT 3.1 has
// none, so a refused client is told the QoS it asked for, and gets no messages (E-097).
std::byte suback_code(ReasonCode code, mqtt::ProtocolVersion version, mqtt::Qos asked) {
  if (!mqtt::is_error(code) || mqtt::is_v5(version)) {
    return std::byte(code);
  }
  return version == mqtt::ProtocolVersion::k3_1 ? std::byte(asked) : std::byte{0x80};
}

bool wants_retained(mqtt::RetainHandling handling, bool is_new) {
  return handling == mqtt::RetainHandling::kSend ||
         (handling == mqtt::RetainHandling::kSendIfNew && is_new);
}

// In a cluster, a group picks a member without checking which topics that member may see. A full
// queue that refuses stops all topics of its filters, also those that its client may not see.
bool needs_all_topics(const SessionSlot& slot, const mqtt::FilterRequest& request,
                      const FrontSettings& settings) {
  if (request.filter.is_shared()) {
    return settings.shards.is_clustered;
  }
  return request.options.qos != mqtt::Qos::kAtMostOnce && slot.connection->queue_refuses;
}

}  // namespace

void SubscribeFlow::subscribe(Connection& connection, const mqtt::Frame& frame) {
  const auto packet =
      mqtt::decode_subscribe(frame, decode_context(connection, needs_.settings.limits.codec));
  if (!packet) {
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  mqtt::FilterRequest request;
  bool reads_history = false;
  for (mqtt::FilterRequests look = packet->requests; look.next(request);) {
    reads_history = reads_history || request.filter.text().starts_with(mqtt::kHistoryPrefix);
    if (request.filter.is_shared() && !needs_.settings.offers.shared_subscriptions &&
        mqtt::is_v5(connection.version)) {
      needs_.lifecycle.disconnect(connection,
                                  ReasonCode::kSharedSubscriptionsNotSupported);  // E-035
      return;
    }
  }
  if (!reads_history || !opens_readers(connection, *packet, frame)) {
    subscribe(connection, *packet, {});
  }
}

bool SubscribeFlow::opens_readers(Connection& connection, const mqtt::Subscribe& packet,
                                  const mqtt::Frame& frame) {
  if (connection.is_connector) {
    return false;
  }
  if (!needs_.histories.applies(packet)) {
    needs_.log.client_event(
        LogLevel::kWarn, "history_off",
        {{"client", client_id_of(connection)},
         {"detail", "a filter below $history/ is an ordinary one, because no history is defined"}});
    return false;
  }
  auto then = [this, bytes = Bytes(frame.bytes.begin(), frame.bytes.end())](
                  Connection& its, const HistoryReaders::Answers& readers) {
    const mqtt::Frame again = *mqtt::next_frame(bytes, mqtt::kPacketSizeCeiling).value();
    subscribe(
        its,
        mqtt::decode_subscribe(again, decode_context(its, needs_.settings.limits.codec)).value(),
        readers);
  };
  needs_.histories.open(connection, packet, std::move(then));
  return true;
}

void SubscribeFlow::subscribe(Connection& connection, const mqtt::Subscribe& packet,
                              const HistoryReaders::Answers& readers) {
  Subscribed subscribed{{.connection = connection.id, .packet_id = packet.packet_id}};
  auto reader = readers.begin();
  mqtt::FilterRequest request;
  // MQTT-3.8.2-1: the identifier applies to all filters of this packet.
  subscribed.identifier =
      packet.properties.number(mqtt::PropertyId::kSubscriptionIdentifier).value_or(0);
  const std::size_t asked_max =
      std::max<std::size_t>(needs_.settings.limits.subscriptions_max, kFiltersAsked);
  for (mqtt::FilterRequests rest = packet.requests; rest.next(request);) {
    // MQTT-3.2.2-10: a QoS above the maximum is not refused; the maximum is granted.
    request.options.qos = mqtt::lower(request.options.qos, needs_.settings.offers.maximum_qos);
    if (connection.is_bridge) {
      request.options.no_local = !request.filter.is_shared();  // MQTT-3.8.3-4
      request.options.retain_as_published = true;
    }
    ReasonCode code = ReasonCode::kQuotaExceeded;
    if (reader != readers.end() && request.filter.text().starts_with(mqtt::kHistoryPrefix)) {
      code = reader->code;
      subscribed.reply.reason =
          subscribed.reply.reason.empty() ? reader->reason : subscribed.reply.reason;
      ++reader;
    } else if (subscribed.reply.reason_codes.size() < asked_max) {
      code = request.filter.text().starts_with(mqtt::kQueuePrefix)
                 ? subscribe_to_queue(*connection.slot(), request, subscribed)
                 : subscribe_one(*connection.slot(), request, subscribed);
    }
    subscribed.reply.reason_codes.push_back(
        suback_code(code, connection.version, request.options.qos));
  }
  if (!readers.empty()) {
    subscribed.reply.then = [this, readers] {
      std::ranges::for_each(readers, [&](const auto& one) { needs_.histories.begin(one.reader); });
    };
  }
  const SessionSlot& slot = *connection.slot();
  if (subscribed.joins_group) {
    needs_.replies.hold_for_fronts(connection);
  }
  if (subscribed.to_commit.empty()) {
    needs_.replies.add(std::move(subscribed.reply));
  } else {
    needs_.replies.add(std::move(subscribed.reply), slot,
                       records::Subscribe{slot.in_shard->by, std::move(subscribed.to_commit)});
  }
}

mqtt::ReasonCode SubscribeFlow::subscribe_one(SessionSlot& slot, const mqtt::FilterRequest& request,
                                              Subscribed& subscribed) {
  const bool is_shared = request.filter.is_shared();
  subscribed.joins_group |= is_shared;
  if (is_shared && !needs_.settings.offers.shared_subscriptions) {
    return ReasonCode::kSharedSubscriptionsNotSupported;
  }
  if (slot.connection->is_mounted &&
      !slot.connection->membership().mount().contains(request.filter.pattern())) {
    needs_.probe.denied(DeniedAction::kSubscribe);
    return ReasonCode::kNotAuthorized;
  }
  const auto allowed =
      needs_.policy.authorize_filter(slot.session.subject(), request.filter, subscribed.budget);
  const bool is_too_wide =
      allowed == access::FilterAccess::kSome && needs_all_topics(slot, request, needs_.settings);
  const bool may_read = allowed != access::FilterAccess::kNone && !is_too_wide &&
                        needs_.policy.admits(slot.session.subject(), request.filter,
                                             request.options.qos, subscribed.budget);
  // A keeper gets no messages, so the right to publish is enough for the queue of one topic.
  if (!may_read && !needs_.subscriptions.keeps_queue_of_sender(slot, request.filter)) {
    needs_.probe.denied(DeniedAction::kSubscribe);
    return subscribed.budget.is_spent() ? ReasonCode::kQuotaExceeded : ReasonCode::kNotAuthorized;
  }
  const session::Session& session = slot.session;
  const std::size_t held = session.subscriptions.size() + session.shares.subscribed();
  const bool is_full = held >= needs_.settings.limits.subscriptions_max ||
                       (is_shared && session.shares.size() == session::Shares::kMax) ||
                       needs_.settings.is_over_budget(needs_.probe.memory_bytes()) ||
                       (slot.is_durable() && !needs_.link.has_room());
  if (is_full && !slot.connection->is_connector &&
      !needs_.subscriptions.contains(slot, request.filter)) {
    return ReasonCode::kQuotaExceeded;
  }
  if (needs_.throttle.has_all_subscriptions(*slot.connection, held) &&
      !needs_.subscriptions.contains(slot, request.filter)) {
    needs_.throttle.note_refusal(*slot.connection, RateLimit::kSubscriptions);
    return ReasonCode::kQuotaExceeded;
  }
  const bool is_new = needs_.subscriptions.change(slot, request, subscribed.identifier, allowed,
                                                  subscribed.reply.way);
  // E-026: a shared subscription gets no retained messages, as they are for no particular member.
  const bool reads_retained = !is_shared && needs_.settings.offers.retained_messages &&
                              wants_retained(request.options.retain_handling, is_new);
  const Retained::Reader reader{.qos = request.options.qos,
                                .all_topics_allowed = allowed == access::FilterAccess::kAll,
                                .identifier = subscribed.identifier};
  // Retained messages that an earlier SUBSCRIBE asked for are still delivered.
  const auto earlier_read =
      reads_retained ? std::nullopt : needs_.retained.go_on_as(slot, request.filter.text(), reader);
  if (slot.is_durable()) {
    subscribed.to_commit.push_back(
        {std::string(request.filter.text()),
         {.qos = request.options.qos,
          .no_local = request.options.no_local,
          .retain_as_published = request.options.retain_as_published,
          .all_topics_allowed = reader.all_topics_allowed,
          .identifier = subscribed.identifier,
          .retained_pending = (reads_retained && !planted(Mutant::kRetainedReadForgotten)) ||
                              earlier_read.has_value(),
          .retained_read = earlier_read.value_or(Retained::ReadPositions())}});
    note_group(slot, request, subscribed);
  }
  if (reads_retained) {
    subscribed.reply.reads.push_back(needs_.retained.prepare(slot, request.filter, reader));
  }
  announce(request, subscribed.reply);
  return static_cast<ReasonCode>(request.options.qos);
}

mqtt::ReasonCode SubscribeFlow::subscribe_to_queue(SessionSlot& slot,
                                                   const mqtt::FilterRequest& request,
                                                   Subscribed& subscribed) {
  const std::string group = mqtt::queue_as_share(request.filter.text());
  // A session that has joined at another node, or before the option changed, stays a member.
  if (!needs_.settings.offers.queue_prefix && slot.session.shares.number_of(group) == 0) {
    needs_.log.client_event(
        LogLevel::kWarn, "queue_prefix_off",
        {{"client", slot.session.key.client_id},
         {"filter", request.filter.text().substr(0, kLoggedFilterBytes)},
         {"detail",
          "this is an ordinary filter; for a shared group, set mqtt.queue_prefix = true"}});
    return subscribe_one(slot, request, subscribed);
  }
  if (mqtt::TopicFilter::check(group, needs_.settings.limits.codec)) {
    return ReasonCode::kTopicFilterInvalid;
  }
  mqtt::FilterRequest shared{mqtt::TopicFilter::from_checked(group), request.options};
  shared.options.no_local = false;  // MQTT-3.8.3-4
  const ReasonCode code = subscribe_one(slot, shared, subscribed);
  // MQTT-3.8.4-3: it replaces the ordinary subscription that the same text has made earlier.
  const bool replaces = needs_.settings.offers.queue_prefix && !mqtt::is_error(code);
  if (replaces && end(slot, request.filter) && slot.is_durable()) {
    needs_.link.request(
        slot.in_shard->shard,
        records::Unsubscribe{slot.in_shard->by, {std::string(request.filter.text())}},
        {ShardWaiter::Kind::kSession, slot.in_shard->connection.value()});
  }
  return code;
}

bool SubscribeFlow::end(SessionSlot& slot, mqtt::TopicFilter filter) {
  const bool existed = needs_.subscriptions.remove(slot, filter);
  needs_.retained.cancel(slot, filter.text());
  return existed;
}

void SubscribeFlow::note_group(SessionSlot& slot, const mqtt::FilterRequest& request,
                               Subscribed& subscribed) const {
  if (!request.filter.is_shared()) {
    return;
  }
  const std::uint64_t group =
      SharedSubscriptions::group_of(slot.session.key.tenant, request.filter, needs_.settings);
  records::SubscriptionRecord& options = subscribed.to_commit.back().options;
  options.when_full = needs_.subscriptions.choose_when_full(slot, request.filter);
  if (needs_.link.is_clustered()) {
    // A newcomer joins all parts that may have a backlog.
    const std::uint8_t wanted =
        needs_.settings.shards.has_versions
            ? group_rule_of(request.filter.text(), needs_.settings.group_rules).parts
            : 1;
    options.group = {records::GroupId(group), GroupStorage::shard_of(group, needs_.settings),
                     needs_.settings.share_strategy,
                     std::max(wanted, needs_.routes.parts_of(group))};
    options.is_barred = SharedSubscriptions::is_keeper(slot);
  } else if (request.options.qos != mqtt::Qos::kAtMostOnce) {
    subscribed.reply.stored_groups.push_back(group);
  }
}

void SubscribeFlow::announce(const mqtt::FilterRequest& request, SubscribeReply& reply) const {
  if (needs_.settings.client_events) {
    reply.announced.push_back({std::string(request.filter.text()), request.options.qos});
  }
}

void SubscribeFlow::unsubscribe(Connection& connection, const mqtt::Frame& frame) {
  const auto packet =
      mqtt::decode_unsubscribe(frame, decode_context(connection, needs_.settings.limits.codec));
  if (!packet) {
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  SessionSlot& slot = *connection.slot();
  SubscribeReply reply{
      .connection = connection.id, .packet_id = packet->packet_id, .unsubscribes = true};
  std::vector<std::string> ended;
  const auto end_one = [&](mqtt::TopicFilter filter) {
    reply.way.leaves_shard =
        reply.way.leaves_shard || needs_.subscriptions.hides_direct(slot, filter);
    if (end(slot, filter)) {
      ended.emplace_back(filter.text());
      announce({.filter = filter}, reply);
    }
  };
  mqtt::FilterRequest request;
  for (mqtt::FilterRequests rest = packet->requests; rest.next(request);) {
    const std::size_t ended_before = ended.size();
    end_one(request.filter);
    // The option does not matter here, because it may have differed when the client subscribed.
    if (request.filter.text().starts_with(mqtt::kQueuePrefix)) {
      const std::string group = mqtt::queue_as_share(request.filter.text());
      if (slot.session.shares.number_of(group) != 0) {
        end_one(mqtt::TopicFilter::from_checked(group));
      }
    }
    const bool existed =
        needs_.histories.end(connection, request.filter.text()) || ended.size() > ended_before;
    reply.reason_codes.push_back(
        std::byte(existed ? ReasonCode::kSuccess : ReasonCode::kNoSubscriptionExisted));
  }
  // An earlier UNSUBSCRIBE may have ended the filter only here, so this reply follows its commit.
  if (ended.empty() && slot.is_durable() && slot.in_shard->open_subscribes > 0) {
    mqtt::FilterRequests all = packet->requests;
    CHECK(all.next(request));
    ended.emplace_back(request.filter.text());
  }
  if (!slot.is_durable() || ended.empty()) {
    needs_.replies.add(std::move(reply));
  } else {
    needs_.replies.add(std::move(reply), slot,
                       records::Unsubscribe{slot.in_shard->by, std::move(ended)});
  }
}

}  // namespace godwit::front
