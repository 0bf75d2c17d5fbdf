#include "broker/front/connections/lifecycle.h"

#include <string>

#include "base/check.h"
#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"

namespace godwit::front {

using mqtt::ReasonCode;

namespace {

// Returns true if this open connection still has a PUBACK, PUBREC or PUBCOMP to get.
bool waits_for_answer(const Connection& connection) {
  const InShard* in_shard = connection.slot()->in_shard.get();
  return connection.first_pending_ack() != 0 ||
         (in_shard != nullptr && in_shard->open_receives > 0);
}

}  // namespace

Lifecycle::Lifecycle(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      expired_(&metrics.add({MetricKind::kCounter, "godwit_logins_expired_total",
                             "Connections that ended because their login expired."})) {}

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
                       std::string_view explanation, std::string_view cause) {
  const std::string_view detail = cause.empty() ? explanation : cause;
  needs_.log.client_event(LogLevel::kInfo, "connect_refused",
                          {{"peer", connection.address},
                           {"client", client_id},
                           {"reason", mqtt::reason_code_name(reason)},
                           {"detail", detail}});
  note(connection, client_id, {ClosedBy::kBroker, reason, detail});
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

void Lifecycle::disconnect(Connection& connection, ReasonCode reason,
                           std::string_view explanation) {
  log_disconnect(connection, reason, explanation);
  note(connection, client_id_of(connection), {ClosedBy::kBroker, reason, explanation});
  // E-116: 3.x clients never get a DISCONNECT. MQTT-3.14.0-1: no client gets one before CONNACK.
  if (connection.is<Open>() && mqtt::is_v5(connection.version)) {
    send_with(connection, mqtt::Disconnect{.reason_code = reason}, mqtt::PropertyId::kReasonString,
              explanation);
  }
  detach(connection);
  finish(connection, reason);
}

void Lifecycle::disconnect_after_answers(Connection& connection, ReasonCode reason,
                                         std::string_view explanation) {
  after_answers_.emplace(connection.id, Ending{ClosedBy::kBroker, reason, explanation});
  disconnect_if_answered(connection);
  if (connection.is<Open>()) {
    rare_branch<"a refusal waits for earlier replies">();
    connection.reads_no_more = true;
    needs_.pending_acks.hurry();
  }
}

void Lifecycle::disconnect_if_answered(Connection& connection) {
  if (!connection.is<Open>() ||
      (waits_for_answer(connection) && !planted(Mutant::kClosesBeforeAnswers))) {
    return;
  }
  if (const auto ending = after_answers_.extract(connection.id)) {
    disconnect(connection, ending.mapped().reason, ending.mapped().detail);
  }
}

void Lifecycle::disconnect_answered() {
  for (const ConnectionId id : needs_.pending_acks.take_answered()) {
    if (Connection* connection = needs_.connections.find(id)) {
      disconnect_if_answered(*connection);
    }
  }
}

void Lifecycle::expire(Connection& connection) {
  expired_->increment();
  disconnect(connection, ReasonCode::kMaximumConnectTime, "the login has expired");
}

void Lifecycle::malformed(Connection& connection, const mqtt::DecodeError& error) {
  needs_.log.client_event(LogLevel::kInfo, "packet_refused",
                          {{"peer", connection.address},
                           {"reason", mqtt::reason_code_name(error.reason)},
                           {"what", error.what},
                           {"offset", std::to_string(error.offset)}});
  if (connection.is<Open>()) {
    disconnect(connection, error.reason, error.what);
  } else if (connection.is<AwaitConnect>() || connection.is<Exchanging>()) {
    refuse(connection, error.reason, error.what);
  } else {
    close_silently(connection, error.reason);
  }
}

void Lifecycle::close_silently(Connection& connection, ReasonCode reason) {
  log_disconnect(connection, reason);
  note(connection, client_id_of(connection), {ClosedBy::kBroker, reason});
  detach(connection);
  finish(connection, reason);
}

void Lifecycle::client_left(Connection& connection, ReasonCode reason) {
  SessionSlot* slot = connection.slot();
  CHECK(slot != nullptr);
  note(connection, client_id_of(connection), {ClosedBy::kClient, reason});
  connection.silenced = true;
  InShard* in_shard = slot->in_shard.get();
  if (in_shard != nullptr) {
    in_shard->keeps_will = reason != ReasonCode::kSuccess;
    in_shard->said_farewell = true;
  }
  const bool waits_for_shard = in_shard != nullptr && !slot->is_registered();
  detach(connection);
  if (waits_for_shard) {
    report_closed(connection, reason);  // `farewell` closes the socket.
  } else {
    finish(connection, reason);
  }
}

void Lifecycle::farewell(records::ConnectionNumber number) {
  needs_.session_end.forget_goodbye(number);
  const auto moved = moving_.extract(number);
  Connection* connection = needs_.connections.find(number);
  if (connection != nullptr && moved) {
    send_away(*connection, moved.mapped());
  } else if (connection != nullptr) {
    needs_.wire.effect(CloseConnection{connection->id.index});
  }
}

void Lifecycle::move(Connection& connection, std::string_view server_reference) {
  SessionSlot& slot = *connection.slot();
  const bool waits_for_shard = slot.in_shard != nullptr && !slot.is_registered();
  if (waits_for_shard) {
    slot.in_shard->said_farewell = true;
    moving_.emplace(slot.in_shard->connection, server_reference);
  }
  needs_.probe.client_moved();
  note(connection, client_id_of(connection),
       {ClosedBy::kBroker, ReasonCode::kUseAnotherServer, "a rebalance has moved the client"});
  detach(connection);
  if (!waits_for_shard) {
    send_away(connection, server_reference);
  }
}

void Lifecycle::stop(Connection& connection, std::string_view server_reference) {
  if (server_reference.empty() || !connection.is<Open>()) {
    disconnect(connection, ReasonCode::kServerShuttingDown);
    return;
  }
  note(connection, client_id_of(connection), {ClosedBy::kBroker, ReasonCode::kServerShuttingDown});
  detach(connection);
  send_away(connection, server_reference);
}

void Lifecycle::send_away(Connection& connection, std::string_view server_reference) {
  const ReasonCode reason =
      server_reference.empty() ? ReasonCode::kServerShuttingDown : ReasonCode::kUseAnotherServer;
  if (mqtt::is_v5(connection.version)) {
    send_with(connection, mqtt::Disconnect{.reason_code = reason},
              mqtt::PropertyId::kServerReference, server_reference);
  }
  finish(connection, reason);
}

void Lifecycle::lost(Connection& connection) {
  needs_.wire.drop_output(connection);
  needs_.wire.take_back_effects(connection.id.index);
  if (!connection.has_client()) {
    return;
  }
  note(connection, client_id_of(connection), {ClosedBy::kNetwork, ReasonCode::kUnspecifiedError});
  detach(connection);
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

void Lifecycle::note(const Connection& connection, std::string_view client_id,
                     const Ending& ending) {
  if (const session::Traces* traces = needs_.probe.traces()) {
    traces->note({client_id, connection.address}, "closed", [&] {
      return "by the " + std::string(name_of(ending.by)) + ": " +
             std::string(reason_of(ending.by, ending.reason)) +
             (ending.detail.empty() ? "" : ", " + std::string(ending.detail));
    });
  }
  needs_.events.disconnected(connection, ending.by, ending.reason, ending.detail);
  if (client_id.empty()) {
    return;
  }
  Closings::One& one = (connection.is<Open>() ? closings_ : refusals_).add();
  one.client_id = client_id;
  one.address = connection.address;
  one.detail = ending.detail;
  one.at = needs_.now;
  one.by = ending.by;
  one.reason = ending.reason;
}

void Lifecycle::finish(Connection& connection, ReasonCode reason) {
  connection.state = Closed{};
  needs_.wire.effect(CloseConnection{connection.id.index});
  report_closed(connection, reason);
}

void Lifecycle::report_closed(const Connection& connection, ReasonCode reason) {
  if (connection.is_mounted) {
    connection.login->membership->uncount();  // The socket may linger.
  }
  needs_.probe.connection_closed(reason);
  if (needs_.log.enabled(LogLevel::kDebug)) {
    needs_.log.client_event(
        LogLevel::kDebug, "connection_closed",
        {{"peer", connection.address}, {"reason", mqtt::reason_code_name(reason)}});
  }
}

void Lifecycle::detach(Connection& connection) {
  if (const auto* waiting = std::get_if<AwaitShard>(&connection.state)) {
    // The shard's reply will find no connection, and the front then closes the session.
    forget_open(connection);
    needs_.client_ids.cancel_open(waiting->connect->key);
  } else if (SessionSlot* slot = connection.slot()) {
    needs_.session_end.end(*slot);
  }
}

void Lifecycle::take_over(SessionSlot& slot) {
  needs_.probe.session_taken_over();
  Connection& old = *slot.connection;
  old.silenced = false;  // The old connection may get this packet and no other (P-9).
  if (mqtt::is_v5(old.version)) {
    needs_.wire.send(old, mqtt::Disconnect{.reason_code = ReasonCode::kSessionTakenOver});
  }
  log_disconnect(old, ReasonCode::kSessionTakenOver);
  note(old, client_id_of(old), {ClosedBy::kBroker, ReasonCode::kSessionTakenOver});
  finish(old, ReasonCode::kSessionTakenOver);
  needs_.session_end.end(slot);
}

void Lifecycle::fence(SessionSlot& slot) {
  slot.in_shard->is_fenced = true;
  take_over(slot);
}

void Lifecycle::forget_open(const Connection& connection) {
  const auto* waiting = std::get_if<AwaitShard>(&connection.state);
  if (waiting != nullptr && needs_.link.is_clustered()) {
    const session::SessionKey& key = waiting->connect->key;
    needs_.link.leave(needs_.link.shard_of(key.tenant, key.client_id.view()),
                      number_of(needs_.settings.self, connection.id));
  }
}

}  // namespace godwit::front
