#include "broker/front/connections/lifecycle.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/check.h"

namespace godwit::front {

using mqtt::ReasonCode;

// MQTT-3.2.2-19, MQTT-3.14.2-3: the property is left out if it makes the packet too large.
// MQTT-3.1.2-29: only CONNACK and DISCONNECT carry such text here, so Request Problem Information
// changes nothing.
template <class Packet>
void Lifecycle::send_with(Connection& connection, Packet packet, mqtt::PropertyId id,
                          std::string_view text) {
  if (!text.empty() && mqtt::is_v5(connection.version)) {
    properties_.clear();
    mqtt::PropertiesWriter(properties_).text(id, text);
    packet.properties = mqtt::PropertiesView::from_checked(properties_);
    if (needs_.wire.send(connection, packet)) {
      return;
    }
    packet.properties = {};
  }
  needs_.wire.send(connection, packet);
}

void Lifecycle::refuse(Connection& connection, ReasonCode reason, std::string_view explanation) {
  refuse(connection, client_id_of(connection), reason, explanation);
}

void Lifecycle::refuse(Connection& connection, std::string_view client_id, ReasonCode reason,
                       std::string_view explanation) {
  needs_.log.client_event(LogLevel::kInfo, "connect_refused",
                          {{"peer", connection.address},
                           {"client", client_id},
                           {"reason", mqtt::reason_code_name(reason)},
                           {"detail", explanation}});
  needs_.probe.connect_refused(reason);
  if (mqtt::is_v5(connection.version) || mqtt::connack_return_code(reason)) {
    send_with(connection, mqtt::Connack{.reason_code = reason}, mqtt::PropertyId::kReasonString,
              explanation);
  }
  finish(connection, reason);
}

void Lifecycle::redirect(Connection& connection) {
  const Offers& offers = needs_.settings.offers;
  const ReasonCode reason =
      offers.server_has_moved ? ReasonCode::kServerMoved : ReasonCode::kUseAnotherServer;
  needs_.probe.connect_refused(reason);
  if (mqtt::is_v5(connection.version) || mqtt::connack_return_code(reason)) {
    send_with(connection, mqtt::Connack{.reason_code = reason}, mqtt::PropertyId::kServerReference,
              offers.server_reference);
  }
  finish(connection, reason);
}

void Lifecycle::disconnect(Connection& connection, ReasonCode reason, Instant now,
                           std::string_view explanation) {
  log_disconnect(connection, reason, explanation);
  // E-116: 3.x clients never get a DISCONNECT. MQTT-3.14.0-1: no client gets one before CONNACK.
  if (connection.is<Open>() && mqtt::is_v5(connection.version)) {
    send_with(connection, mqtt::Disconnect{.reason_code = reason}, mqtt::PropertyId::kReasonString,
              explanation);
  }
  detach(connection, now);
  finish(connection, reason);
}

void Lifecycle::malformed(Connection& connection, const mqtt::DecodeError& error, Instant now) {
  needs_.log.client_event(LogLevel::kInfo, "packet_refused",
                          {{"peer", connection.address},
                           {"reason", mqtt::reason_code_name(error.reason)},
                           {"what", error.what},
                           {"offset", std::to_string(error.offset)}});
  if (connection.is<Open>()) {
    disconnect(connection, error.reason, now, error.what);
  } else if (connection.is<AwaitConnect>() || connection.is<Exchanging>()) {
    refuse(connection, error.reason, error.what);
  } else {
    close_silently(connection, error.reason, now);
  }
}

void Lifecycle::close_silently(Connection& connection, ReasonCode reason, Instant now) {
  log_disconnect(connection, reason);
  detach(connection, now);
  finish(connection, reason);
}

void Lifecycle::client_left(Connection& connection, ReasonCode reason, bool discard_will,
                            Instant now) {
  SessionSlot* slot = connection.slot();
  CHECK(slot != nullptr);
  if (discard_will) {
    slot->will.reset();
    if (slot->in_shard != nullptr) {
      slot->in_shard->keeps_will = false;
    }
  }
  connection.silenced = true;
  if (slot->in_shard != nullptr) {
    slot->in_shard->farewell = number_of(needs_.settings.self, connection.id);
  }
  const bool waits_for_shard =
      slot->in_shard != nullptr && needs_.link.is_clustered() && !slot->is_registered();
  detach(connection, now);
  if (waits_for_shard) {
    needs_.probe.connection_closed(reason);
  } else {
    finish(connection, reason);
  }
}

void Lifecycle::forget_goodbye(records::ConnectionNumber number) {
  if (const auto one = takes_will_back_.find(number); one != takes_will_back_.end()) {
    takes_will_back_.erase(one);
  }
}

void Lifecycle::farewell(records::ConnectionNumber number) {
  forget_goodbye(number);
  const Connection* connection = needs_.connections.find(number);
  if (connection != nullptr && needs_.link.is_clustered()) {
    needs_.wire.effect(CloseConnection{connection->id.index});
  }
}

void Lifecycle::lost(Connection& connection, Instant now) {
  needs_.wire.drop_output(connection);
  needs_.wire.take_back_effects(connection.id.index);
  if (connection.is<Closed>() || connection.is<HandedOver>()) {
    return;
  }
  detach(connection, now);
  needs_.probe.connection_closed(ReasonCode::kUnspecifiedError);
  connection.state = Closed{};
}

void Lifecycle::log_disconnect(const Connection& connection, ReasonCode reason,
                               std::string_view explanation) const {
  if (reason == ReasonCode::kServerShuttingDown) {
    return;  // The event `stopping` is logged once instead, for all clients.
  }
  needs_.log.client_event(LogLevel::kInfo, "client_disconnected",
                          {{"peer", connection.address},
                           {"client", client_id_of(connection)},
                           {"reason", mqtt::reason_code_name(reason)},
                           {"detail", explanation}});
}

void Lifecycle::finish(Connection& connection, ReasonCode reason) {
  connection.state = Closed{};
  needs_.probe.connection_closed(reason);
  needs_.wire.effect(CloseConnection{connection.id.index});
  if (needs_.log.enabled(LogLevel::kDebug)) {
    needs_.log.client_event(
        LogLevel::kDebug, "connection_closed",
        {{"peer", connection.address}, {"reason", mqtt::reason_code_name(reason)}});
  }
}

void Lifecycle::detach(Connection& connection, Instant now) {
  if (auto* waiting = std::get_if<AwaitShard>(&connection.state)) {
    // The shard's reply will find no connection, and the front then closes the session.
    forget_open(connection);
    stop_opening(waiting->connect->key);
    return;
  }
  SessionSlot* slot = connection.slot();
  if (slot == nullptr) {
    return;
  }
  slot->connection = nullptr;
  if (slot->in_shard != nullptr) {
    slot->in_shard->is_publishing =
        connection.pending_acks != nullptr && connection.pending_acks->first != 0;
  }
  connection.state = Closed{};
  needs_.pending_acks.forget_fanout(connection);
  settle_absent(*slot, now);
}

void Lifecycle::settle_absent(SessionSlot& slot, Instant now) {
  const session::Session& session = slot.session;
  if (!session.is_persistent() || slot.is_durable()) {
    end_session(slot, now);
    return;
  }
  needs_.shared.disconnected(slot);
  // E-006: the Session Expiry Interval starts when the connection ends.
  slot.expires = session.expiry_interval_seconds == session::kNeverExpires
                     ? kNever
                     : add_saturating(now, std::chrono::seconds(session.expiry_interval_seconds));
  if (slot.will) {
    if (slot.will->delay_seconds == 0) {
      publish_will(slot, now);  // E-013
    } else {
      // E-012: if the session expires before this time, `end_session` publishes the will.
      slot.will_due = add_saturating(now, std::chrono::seconds(slot.will->delay_seconds));
    }
  }
  const Instant due = std::min(slot.expires, slot.will_due);
  if (due != kNever) {
    needs_.timers.arm(slot, due);
  }
}

void Lifecycle::session_due(SessionSlot& slot, Instant now) {
  slot.timer_armed = kNever;
  if (slot.connection != nullptr) {
    return;
  }
  if (now >= slot.expires) {
    needs_.probe.session_expired();
    end_session(slot, now);
    return;
  }
  if (now >= slot.will_due) {
    publish_will(slot, now);
  }
  const Instant due = std::min(slot.expires, slot.will_due);
  if (due != kNever) {
    needs_.timers.arm(slot, due);
  }
}

void Lifecycle::take_over(SessionSlot& slot, bool session_goes_on, Instant now) {
  Connection* old = slot.connection;
  if (old == nullptr) {
    // MQTT-3.1.3-9, E-014: the client has reconnected in time, so the will is dropped. E-015: the
    // will is not dropped if the session ends.
    if (session_goes_on) {
      slot.will.reset();
    }
    slot.will_due = kNever;
    slot.expires = kNever;
    return;
  }
  needs_.probe.session_taken_over();
  if (slot.will && session_goes_on && slot.will->delay_seconds != 0) {
    slot.will.reset();
  }
  if (slot.will && session_goes_on) {
    publish_will(slot, now);
  }
  say_taken_over(slot);
}

void Lifecycle::say_taken_over(SessionSlot& slot) {
  Connection* old = std::exchange(slot.connection, nullptr);
  old->silenced = false;  // The old connection may get this packet and no other (P-9).
  if (mqtt::is_v5(old->version)) {
    needs_.wire.send(*old, mqtt::Disconnect{.reason_code = ReasonCode::kSessionTakenOver});
  }
  log_disconnect(*old, ReasonCode::kSessionTakenOver);
  finish(*old, ReasonCode::kSessionTakenOver);
  needs_.pending_acks.forget_fanout(*old);
}

void Lifecycle::close_in_shard(SessionSlot& slot) {
  InShard& its = *slot.in_shard;
  its.is_over = true;
  if (slot.is_registered()) {
    const auto leave = [&link = needs_.link, shard = its.shard, connection = its.connection] {
      link.leave(shard, connection);
    };
    // The client's next connection waits until this connection's publishes are safe.
    its.is_publishing ? needs_.pending_acks.then(leave) : leave();
    return;
  }
  const records::Close close{its.by, its.keeps_will, slot.session.expiry_interval_seconds};
  ShardWaiter waiter;
  if (its.farewell) {
    waiter = {ShardWaiter::Kind::kFarewell, its.farewell->value()};
    if (its.will && !its.keeps_will) {
      remember_goodbye(*its.farewell);
    }
  }
  if (!its.is_publishing || !needs_.link.is_clustered()) {
    needs_.link.request(its.shard, close, waiter);
    return;
  }
  if (!its.keeps_will) {
    needs_.link.request(its.shard, records::WillSet{its.by, std::nullopt});
  }
  close_behind_publishes(its.shard, close, waiter);
}

void Lifecycle::close_behind_publishes(ShardId shard, const records::Close& close,
                                       ShardWaiter waiter) {
  needs_.pending_acks.then(
      [&link = needs_.link, shard, close, waiter] { link.request(shard, close, waiter); });
}

void Lifecycle::fence(SessionSlot& slot, Instant now) {
  needs_.probe.session_taken_over();
  slot.in_shard->is_over = true;
  say_taken_over(slot);
  end_session(slot, now);
}

void Lifecycle::end_session(SessionSlot& slot, Instant now) {
  CHECK(slot.connection == nullptr);
  if (slot.in_shard != nullptr && !slot.in_shard->is_over) {
    close_in_shard(slot);
  }
  needs_.shared.session_ends(slot);
  // The subscriptions are removed first, so that a session does not get its own will.
  needs_.subscriptions.remove_all(slot);
  if (slot.will) {
    publish_will(slot, now);
  }
  needs_.retained.cancel(slot);
  needs_.delivery.forget(slot);
  give_back(slot.session.key, slot.session.epoch);
  if (slot.in_shard == nullptr || slot.is_registered()) {
    needs_.probe.session_ended();
  }
  needs_.sessions.remove(slot);
}

void Lifecycle::forget_open(const Connection& connection) {
  const auto* waiting = std::get_if<AwaitShard>(&connection.state);
  if (waiting != nullptr && needs_.link.is_clustered()) {
    const session::SessionKey& key = waiting->connect->key;
    needs_.link.leave(needs_.link.shard_of(key.tenant, key.client_id.view()),
                      number_of(needs_.settings.self, connection.id));
  }
}

void Lifecycle::stop_opening(const session::SessionKey& key) {
  const auto epoch = needs_.pending_opens.end(key);
  if (!epoch) {
    return;
  }
  if (SessionSlot* slot = needs_.sessions.find(key)) {
    slot->session.epoch = *epoch;
  } else {
    give_back(key, *epoch);
  }
}

void Lifecycle::give_back(const session::SessionKey& key, std::uint64_t epoch) {
  if (needs_.pending_opens.epoch(key)) {
    return;
  }
  const ThreadIndex home = home_of(key, needs_.settings);
  const ClientGone gone{.key = key, .epoch = epoch};
  if (home == needs_.settings.self) {
    needs_.registry.gone(gone);
  } else {
    needs_.mailroom.control(home, gone);
  }
}

void Lifecycle::publish_all_wills(Instant now) {
  needs_.sessions.for_each([&](SessionSlot& slot) {
    if (slot.will) {
      publish_will(slot, now);
      return;
    }
    const InShard* its = slot.in_shard.get();
    if (its == nullptr || !its->will || !its->keeps_will) {
      return;
    }
    // A session that outlives the process keeps its will delay (MQTT-3.1.3-9).
    if (its->will->delay_seconds == 0 || !slot.session.is_persistent()) {
      // Connected subscribers get the will now. The others get it from the session's shard.
      distribute_will(slot, *its->will->message, now, true);
    }
  });
}

void Lifecycle::publish_will(SessionSlot& slot, Instant now) {
  // MQTT-3.1.2-10: the will is removed from the session once it is published.
  const ArmedWill will = std::move(*slot.will);
  slot.will.reset();
  slot.will_due = kNever;
  distribute_will(slot, *will.message, now, false);
}

void Lifecycle::distribute_will(SessionSlot& slot, const mqtt::Message& will, Instant now,
                                bool is_in_shards) {
  const mqtt::Publish publish = mqtt::to_publish(will, will.received());
  // E-021: the will is authorized again, because the rules may have changed since CONNECT.
  if (!needs_.policy.authorize(slot.session.subject(), access::Action::kPublish, publish.topic)) {
    needs_.probe.denied(DeniedAction::kWill);
    return;
  }
  if (!is_in_shards) {  // Otherwise the will is counted when its shard sends WillToMatch.
    needs_.probe.will_published();
  }
  needs_.fanout.distribute(publish, {.tenant = slot.session.key.tenant,
                                     .publisher = &slot,
                                     .received = now,
                                     .is_in_shards = is_in_shards});
}

}  // namespace godwit::front
