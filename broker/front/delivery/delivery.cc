#include "broker/front/delivery/delivery.h"

#include <utility>

namespace godwit::front {
namespace {

using mqtt::Qos;

std::int64_t as_delta(std::size_t bytes) { return static_cast<std::int64_t>(bytes); }

DeliveryFlags flags_of(const Grant& grant) {
  return {.qos = grant.qos,
          .retain = grant.retain,
          .tailoring = {.subscription_identifiers = grant.identifiers}};
}

session::OutgoingMessage outgoing(const Grant& grant, PublishLayouts& layouts) {
  session::OutgoingMessage copy{.message = layouts.message(),
                                .qos = grant.qos,
                                .retain = grant.retain,
                                .share = grant.share,
                                .publisher = grant.publisher,
                                .kept = grant.kept,
                                .identifiers = {}};
  copy.identifiers = session::SubscriptionIdentifiers(grant.identifiers);
  return copy;
}

}  // namespace

Outcome Delivery::deliver(SessionSlot& slot, const Grant& grant, PublishLayouts& layouts) {
  if (!grant.all_topics_allowed && !may_see(slot, layouts.publish().topic)) {
    return cannot(*slot.connection, layouts.publish().topic, DropReason::kNotAuthorized, grant);
  }
  Connection& connection = *slot.connection;
  if (grant.qos == Qos::kAtMostOnce) {
    return deliver_at_most_once(connection, grant, layouts);
  }
  session::Session& session = slot.session;
  const bool now_possible = session.queue.empty() && window_has_room(session) &&
                            connection.write_buffer.size() < settings_->limits.write_buffer_max;
  if (!now_possible) {
    return queue(slot, grant, layouts);
  }
  DeliveryFlags flags = flags_of(grant);
  PublishLayouts* const shown = prepare(connection, layouts, flags);
  if (shown == nullptr) {
    // MQTT-3.1.2-25: the message is discarded as if it had been delivered.
    return cannot(connection, layouts.publish().topic, unfit_, grant);
  }
  // Only a shared group's message is worth copying for the window.
  flags.packet_id =
      put_in_flight(session, grant.share != 0 ? outgoing(grant, layouts)
                                              : session::OutgoingMessage{.qos = grant.qos});
  if (grant.share != 0) {
    ShareLedger::took(slot, grant.share);
  }
  send(connection, *shown, flags, layouts);
  return Outcome::kHeld;
}

std::optional<Outcome> Delivery::objection(const SessionSlot& slot, const Grant& grant,
                                           PublishLayouts& layouts) {
  if (!grant.all_topics_allowed && !may_see(slot, layouts.publish().topic)) {
    return Outcome::kForbidden;
  }
  DeliveryFlags flags = flags_of(grant);
  return prepare(*slot.connection, layouts, flags) != nullptr ? std::nullopt
                                                              : std::optional(Outcome::kRefused);
}

Outcome Delivery::deliver_from_shard(SessionSlot& slot, const mqtt::Publish& publish,
                                     const DeliveryFlags& flags, bool is_of_group,
                                     Instant arrived) {
  const bool is_allowed = slot.in_shard->all_topics_allowed && !publish.topic.begins_with_dollar();
  if (!is_allowed && !may_see(slot, publish.topic)) {
    // MQTT-4.8.2-5: a QoS 2 message that this client may have received goes to no other member.
    if (is_of_group && !(flags.dup && flags.qos == Qos::kExactlyOnce)) {
      return Outcome::kForbidden;
    }
    return drop(*slot.connection, publish.topic, DropReason::kNotAuthorized);
  }
  Connection& connection = *slot.connection;
  single_.begin(publish, 1, arrived);
  DeliveryFlags tailored = flags;
  PublishLayouts* const shown = prepare(connection, single_, tailored);
  if (shown == nullptr) {
    drop(connection, publish.topic, unfit_);
    return Outcome::kRefused;
  }
  send(connection, *shown, tailored, single_);
  return Outcome::kHeld;
}

Outcome Delivery::cannot(const Connection& connection, mqtt::TopicName topic, DropReason why,
                         const Grant& grant) {
  if (grant.share != 0) {
    return why == DropReason::kNotAuthorized ? Outcome::kForbidden : Outcome::kRefused;
  }
  return drop(connection, topic, why);
}

[[gnu::cold, gnu::noinline]] Outcome Delivery::drop(const Connection& connection,
                                                    mqtt::TopicName topic, DropReason why) {
  note_drop(*probe_, why, {client_id_of(connection), connection.address, topic});
  return Outcome::kDone;
}

inline PublishLayouts* Delivery::prepare(const Connection& connection, PublishLayouts& layouts,
                                         DeliveryFlags& flags) {
  PublishLayouts* shown = &layouts;
  if (connection.is_mounted) [[unlikely]] {
    const Unmounting::Shown own = unmounting_.show(connection, layouts, flags.qos);
    if (own.layouts == nullptr) {
      unfit_ = DropReason::kOutsideTenant;
      return nullptr;
    }
    shown = own.layouts;
    flags.tailoring.prefix_bytes = own.prefix_bytes;
  }
  if (connection.aliases != nullptr) {
    choose_alias(connection, *shown, flags);
  }
  // MQTT-3.1.2-24
  if (shown->size(connection.version, flags.qos, flags.tailoring) >
      connection.maximum_packet_size) {
    unfit_ = DropReason::kTooLarge;
    return nullptr;
  }
  return shown;
}

void Delivery::choose_alias(const Connection& connection, PublishLayouts& layouts,
                            DeliveryFlags& flags) {
  mqtt::PublishTailoring& tailoring = flags.tailoring;
  const auto use = connection.aliases->outbound.look_up(layouts.publish().topic);
  tailoring.topic_alias = use.alias;
  tailoring.omit_topic = use.known;
  const bool is_new = use.alias != 0 && !use.known;
  if (is_new &&
      layouts.size(connection.version, flags.qos, tailoring) > connection.maximum_packet_size) {
    tailoring.topic_alias = 0;
  }
}

inline void Delivery::send(Connection& connection, PublishLayouts& layouts,
                           const DeliveryFlags& flags, const PublishLayouts& whole) {
  layouts.send(*wire_, connection, flags);
  probe_->publish_sent(flags.qos);
  if (stages_->is_delivery_due()) [[unlikely]] {
    observe(connection, whole, flags);
  }
  if (connection.is_mounted) [[unlikely]] {
    connection.membership().account().sent.fetch_add(1, std::memory_order_relaxed);
  }
  const mqtt::PublishTailoring& tailoring = flags.tailoring;
  if (tailoring.topic_alias != 0 && !tailoring.omit_topic) {
    // E-047: an alias is set only when the packet that carries it is sent.
    set_alias(connection.aliases->outbound, layouts.publish().topic, tailoring.topic_alias);
  }
}

void Delivery::set_alias(OutboundAliases& aliases, mqtt::TopicName topic, std::uint16_t alias) {
  const std::size_t bytes_before = aliases.bytes();
  aliases.set(topic, alias);
  probe_->aliases_changed(bytes_before, aliases.bytes());
}

void Delivery::observe(const Connection& connection, const PublishLayouts& layouts,
                       const DeliveryFlags& flags) {
  mqtt::Publish sent = layouts.publish();
  sent.qos = flags.qos;
  sent.retain = flags.retain;
  sent.dup = flags.dup;
  sent.packet_id = flags.packet_id;
  stages_->sent(connection, sent, layouts.received());
  if (probe_->traces() != nullptr) {
    trace_sent(*probe_->traces(), connection, sent);
  }
}

bool Delivery::window_has_room(const session::Session& session) const {
  return session.window.has_room() && session.window.bytes() < settings_->limits.queue_bytes_max;
}

mqtt::PacketId Delivery::put_in_flight(session::Session& session,
                                       const session::OutgoingMessage& outgoing) {
  const std::size_t bytes_before = session.window.bytes();
  const mqtt::PacketId id = session.window.add(outgoing);
  probe_->in_flight_changed(bytes_before, session.window.bytes());
  return id;
}

Outcome Delivery::deliver_at_most_once(Connection& connection, const Grant& grant,
                                       PublishLayouts& layouts) {
  if (const auto why = lack_of_room(connection)) {
    return drop(connection, layouts.publish().topic, *why);
  }
  DeliveryFlags flags = flags_of(grant);
  flags.qos = Qos::kAtMostOnce;
  PublishLayouts* const shown = prepare(connection, layouts, flags);
  if (shown == nullptr) {
    return cannot(connection, layouts.publish().topic, unfit_, grant);
  }
  send(connection, *shown, flags, layouts);
  return Outcome::kDone;
}

[[gnu::noinline]] Outcome Delivery::queue(SessionSlot& slot, const Grant& grant,
                                          PublishLayouts& layouts) {
  // E-076: a message with an expiry interval of 0 is never queued; it is sent at once or dropped.
  if (layouts.publish().message_expiry_interval == 0U) {
    return drop(*slot.connection, layouts.publish().topic, DropReason::kExpired);
  }
  session::MessageQueue& queue = slot.session.queue;
  session::OutgoingMessage newest = outgoing(grant, layouts);
  if (grant.share != 0) {
    if (!queue.empty() && !queue.has_room_for(newest, settings_->limits)) {
      ledger_->crowd(slot, true);
      return Outcome::kCrowded;
    }
    ShareLedger::took(slot, grant.share);
  }
  const std::size_t messages = queue.size();
  const std::size_t bytes = queue.bytes();
  const auto dropped = queue.push(std::move(newest), settings_->limits);
  for (const session::OutgoingMessage& oldest : dropped) {
    if (oldest.share != 0 && grant.share == 0) {
      ledger_->crowd(slot, true);
      ledger_->returned(slot, oldest, false);
      continue;
    }
    drop(*slot.connection, oldest.message->topic(), DropReason::kQueueFull);
    ledger_->finished(slot, oldest.share, oldest.kept);
  }
  probe_->queue_changed(as_delta(queue.size()) - as_delta(messages),
                        as_delta(queue.bytes()) - as_delta(bytes));
  return Outcome::kHeld;
}

void Delivery::pump(SessionSlot& slot, Instant now) {
  const session::Session& session = slot.session;
  if (session.queue.empty()) {
    return;
  }
  while (!session.queue.empty() && window_has_room(session) &&
         slot.connection->write_buffer.size() < settings_->limits.write_buffer_max) {
    send_first(slot, now);
  }
  queue_is_empty(slot);
}

void Delivery::queue_is_empty(SessionSlot& slot) {
  if (slot.session.queue.empty() && slot.session.shares.is_crowded()) {
    ledger_->crowd(slot, false);
  }
}

[[gnu::noinline]] void Delivery::send_first(SessionSlot& slot, Instant now) {
  session::Session& session = slot.session;
  Connection& connection = *slot.connection;
  const session::OutgoingMessage first = session.queue.pop();
  probe_->queue_changed(-1, -as_delta(first.size_bytes()));
  if (first.message->expired(now)) {
    let_go(slot, first, DropReason::kExpired);  // MQTT-3.3.2-5.
    return;
  }
  // The access rules may have changed since the message was queued.
  if (!may_see(slot, first.message->topic())) {
    let_go(slot, first, DropReason::kNotAuthorized);
    return;
  }
  const mqtt::Publish publish = mqtt::to_publish(*first.message, now);
  single_.begin(publish, 1, first.message->received());
  DeliveryFlags flags{.qos = first.qos,
                      .retain = first.retain,
                      .tailoring = {.subscription_identifiers = first.identifiers.view()}};
  PublishLayouts* const shown = prepare(connection, single_, flags);
  if (shown == nullptr) {
    let_go(slot, first, unfit_);
    return;
  }
  flags.packet_id = put_in_flight(session, first);
  send(connection, *shown, flags, single_);
}

void Delivery::let_go(SessionSlot& slot, const session::OutgoingMessage& outgoing, DropReason why) {
  if (outgoing.share != 0 && why != DropReason::kExpired) {
    ledger_->returned(slot, outgoing, true);
    return;
  }
  drop(*slot.connection, outgoing.message->topic(), why);
  ledger_->finished(slot, outgoing.share, outgoing.kept);
}

void Delivery::return_shared(SessionSlot& slot, std::uint16_t share) {
  session::MessageQueue& queue = slot.session.queue;
  if (queue.empty()) {
    return;
  }
  for (const session::OutgoingMessage& outgoing : queue.take_shared(share)) {
    probe_->queue_changed(-1, -as_delta(outgoing.size_bytes()));
    ledger_->returned(slot, outgoing, false);
  }
  queue_is_empty(slot);
}

void Delivery::clear(SessionSlot& slot) {
  while (!slot.session.queue.empty()) {
    const session::OutgoingMessage first = slot.session.queue.pop();
    probe_->queue_changed(-1, -as_delta(first.size_bytes()));
    drop(*slot.connection, first.message->topic(), DropReason::kCleared);
    ledger_->finished(slot, first.share, first.kept);
  }
  queue_is_empty(slot);
}

void Delivery::forget(SessionSlot& slot) {
  session::MessageQueue& queue = slot.session.queue;
  probe_->queue_changed(-as_delta(queue.size()), -as_delta(queue.bytes()));
  while (!queue.empty()) {
    const session::OutgoingMessage first = queue.pop();
    note_drop(*probe_, DropReason::kSessionEnded,
              {slot.session.key.client_id.view(), {}, first.message->topic()});
  }
  slot.session.window.for_each([&](const session::InFlight& entry) {
    // A group has taken its QoS 1 messages back, and a PUBREC has confirmed the arrival.
    if (entry.state == session::SendState::kAwaitPubrec ||
        (entry.state == session::SendState::kAwaitPuback && entry.share == 0)) {
      probe_->message_dropped(DropReason::kSessionEnded);
    }
  });
  probe_->in_flight_changed(slot.session.window.bytes(), 0);
  slot.session.window = {};
}

}  // namespace godwit::front
