#include "broker/front/dispatch.h"

#include <array>
#include <string>
#include <utility>
#include <variant>

#include "base/check.h"
#include "broker/front/state/connector_peer.h"

namespace godwit::front {
namespace {

using mqtt::PacketType;
using mqtt::ReasonCode;
using Parts = Front::Parts;
using Handler = void (*)(Parts&, Connection&, const mqtt::Frame&, Instant);

void on_connect(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant now) {
  parts.connect_flow.connect(connection, frame, now);
}

void on_publish(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant now) {
  parts.publish_flow.receive(connection, frame, now);
}

void on_acknowledge(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant now) {
  parts.ack_flow.acknowledge(connection, frame, now);
}

void on_subscribe(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant) {
  parts.subscribe_flow.subscribe(connection, frame);
}

void on_unsubscribe(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant) {
  parts.subscribe_flow.unsubscribe(connection, frame);
}

void on_pingreq(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant) {
  const auto packet =
      mqtt::decode_packet(frame, decode_context(connection, parts.settings.limits.codec));
  if (!packet) {
    parts.lifecycle.malformed(connection, packet.error());
    return;
  }
  parts.wire.send(connection, mqtt::Pingresp{});  // MQTT-3.12.4-1
}

void on_disconnect(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant) {
  const auto packet =
      mqtt::decode_disconnect(frame, decode_context(connection, parts.settings.limits.codec));
  if (!packet) {
    parts.lifecycle.malformed(connection, packet.error());
    return;
  }
  session::Session& session = connection.slot()->session;
  const auto expiry = packet->properties.number(mqtt::PropertyId::kSessionExpiryInterval);
  if (expiry) {
    if (*expiry != 0 && !session.is_persistent()) {
      parts.lifecycle.disconnect(connection, ReasonCode::kProtocolError);  // E-005
      return;
    }
    session.expiry_interval_seconds =
        std::min(*expiry, parts.settings.limits.session_expiry_seconds_max);  // E-004
  }
  parts.lifecycle.client_left(connection, packet->reason_code);
}

void on_auth(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant) {
  parts.auth_flow.authenticate_again(connection, frame);
}

// E-111: handles a packet that only a server may send.
void on_misplaced(Parts& parts, Connection& connection, const mqtt::Frame&, Instant) {
  parts.lifecycle.disconnect(connection, ReasonCode::kProtocolError);
}

constexpr std::array<Handler, 16> kHandlers{
    on_misplaced,    // Type 0 is reserved.
    on_connect,      // CONNECT
    on_misplaced,    // CONNACK
    on_publish,      // PUBLISH
    on_acknowledge,  // PUBACK
    on_acknowledge,  // PUBREC
    on_acknowledge,  // PUBREL
    on_acknowledge,  // PUBCOMP
    on_subscribe,    // SUBSCRIBE
    on_misplaced,    // SUBACK
    on_unsubscribe,  // UNSUBSCRIBE
    on_misplaced,    // UNSUBACK
    on_pingreq,      // PINGREQ
    on_misplaced,    // PINGRESP
    on_disconnect,   // DISCONNECT
    on_auth,         // AUTH
};

// A timer that fires this late shows that the process was stalled. Packets that clients have sent
// meanwhile may still be unread in their sockets.
constexpr Duration kStandstill = std::chrono::seconds(1);

// This visitor has one overload for each kind of mail.
struct TakeControl {
  Parts& parts;
  Instant now;

  void operator()(const OpenRequest& mail) const {
    parts.mailroom.control(mail.from, parts.registry.open(mail));
  }
  void operator()(const OpenAnswer& mail) const { parts.connect_flow.hear_owner(mail, now); }
  void operator()(const ClientGone& mail) const { parts.registry.gone(mail); }
  void operator()(const RouteChange& mail) const {
    change_route(parts, mail, routing::Destination::of(mail.from));
  }
  void operator()(const RouteBarrier& mail) const {
    // The confirmation follows all publishes that were routed without the new routes.
    parts.pending_retained.then([&parts = parts, mail] {
      parts.mailroom.control(mail.from, RouteConfirmed{mail.barrier});
    });
  }
  void operator()(const RouteConfirmed& mail) const {
    parts.subscribe_replies.route_confirmed(mail.barrier);
  }
  void operator()(const DrainCalled& mail) const { parts.drain_calls.hear(mail); }
  void operator()(const StopRound& mail) const { parts.stop_rounds.hear(mail); }
  void operator()(const RetainedQuery& mail) const { parts.retained_home.answer(mail, now); }
  void operator()(const RetainedSlice& mail) const { parts.retained.take(mail); }
  void operator()(const PlaceQuery& mail) const { parts.retained_quota.answer(mail, now); }
  void operator()(const PlaceAnswer& mail) const { parts.retained_quota.hear(mail, now); }
  void operator()(const ShareUpdate& mail) const { parts.groups.update(mail, now); }
  void operator()(const ShareReturned& mail) const { parts.groups.take_back(mail, now); }
  void operator()(const ShareSettled& mail) const { parts.groups.settled(mail); }
  void operator()(const GroupNamed& mail) const { parts.group_storage.name(mail); }
  void operator()(const GroupKnown& mail) const { parts.group_storage.known(mail); }
  void operator()(const GroupBarrier& mail) const { parts.group_storage.barrier(mail); }
};

}  // namespace

std::uint32_t packet_size_max(const Connection& connection, const FrontSettings& settings) {
  const std::uint32_t open_max = settings.limits.codec.maximum_packet_size;
  return connection.is<Open>() ? open_max + (connection.is_connector ? kConnectorExtraBytes : 0)
                               : std::min(open_max, settings.limits.connect_packet_size_max);
}

void dispatch(Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (parts.probe.traces() != nullptr) [[unlikely]] {
    trace_received(*parts.probe.traces(), connection, frame);
  }
  if (frame.type != PacketType::kPublish) {
    parts.probe.other_packet_received();
  }
  if (connection.is<Open>()) {
    connection.last_packet = now;
  } else if (connection.is<Exchanging>()) {
    parts.auth_flow.go_on(connection, frame);
    return;
  } else if (frame.type != PacketType::kConnect) {
    // MQTT-3.1.0-1: the first packet must be CONNECT. The connection closes without a reply.
    parts.lifecycle.close_silently(connection, ReasonCode::kProtocolError);
    return;
  }
  kHandlers[static_cast<std::size_t>(frame.type)](parts, connection, frame, now);
}

[[gnu::noinline]] void refuse_frame(Parts& parts, Connection& connection, PacketType type,
                                    const mqtt::DecodeError& error) {
  // MQTT-3.1.0-1: an invalid first frame gets no reply, except an oversized CONNECT (E-059).
  const bool answered = type == PacketType::kConnect && error.reason == ReasonCode::kPacketTooLarge;
  if (connection.is<AwaitConnect>() && !answered) {
    parts.lifecycle.close_silently(connection, error.reason);
    return;
  }
  parts.lifecycle.malformed(connection, error);
}

void take_authentication(Parts& parts, Connection& connection,
                         access::AuthenticationResult&& result, Instant now) {
  if (connection.is<Open>()) {
    parts.auth_flow.authenticated_again(connection, std::move(result));
    parts.throttle.choose_again(connection);
    return;
  }
  if (!connection.is<Authenticating>()) {
    return;  // The connection has ended meanwhile.
  }
  if (result.verdict == access::AuthenticationVerdict::kContinue) {
    // E-120: the connect deadline keeps running during the exchange.
    parts.auth_flow.ask_for_more(connection, std::move(result));
  } else {
    connection.last_packet = now;  // Opening the session has its own deadline.
    parts.connect_flow.authenticated(connection, std::move(result), now);
  }
}

void take_control(Parts& parts, const ControlMail& mail, Instant now) {
  std::visit(TakeControl{parts, now}, mail);
}

void connection_due(Parts& parts, Connection& connection, Instant now) {
  if (connection.login != nullptr && connection.is<Open>()) {
    if (now >= connection.login->end.disconnect_at) {
      parts.lifecycle.expire(connection);
      return;
    }
    if (now < connection.timer_armed) {
      return;  // A renewal with an earlier end has replaced this entry of the wheel.
    }
  }
  const Instant armed = std::exchange(connection.timer_armed, kNever);
  if (!connection.has_client()) {
    return;
  }
  if (now - armed >= kStandstill) {
    parts.timers.arm_login(connection, now, now + kStandstill);
    return;
  }
  const session::SessionLimits& limits = parts.settings.limits;
  if (connection.is<Authenticating>() || parts.admission.waits(connection.id)) {
    parts.timers.arm(connection, now + limits.connect_deadline);  // The broker causes this wait.
    return;
  }
  if (!connection.is<Open>()) {  // E-109
    const bool waits_for_shard = connection.is<AwaitShard>();
    const bool is_logged_in = waits_for_shard || connection.is<AwaitOpen>();
    const Instant due =
        connection.last_packet + (is_logged_in ? limits.session_deadline : limits.connect_deadline);
    if (now < due) {
      parts.timers.arm(connection, due);
    } else if (waits_for_shard) {
      parts.lifecycle.forget_open(connection);
      parts.session_opens.refused(number_of(parts.settings.self, connection.id),
                                  ReasonCode::kServerUnavailable);
    } else if (is_logged_in) {
      parts.lifecycle.refuse(connection, ReasonCode::kServerUnavailable,
                             "the client id was not free in time");
    } else {
      parts.lifecycle.close_silently(connection, ReasonCode::kMaximumConnectTime);
    }
    return;
  }
  if (connection.is_held_back()) {
    connection.last_packet = now;
  }
  const Instant due = keep_alive_deadline(connection);
  if (now >= due) {
    parts.lifecycle.disconnect(connection, ReasonCode::kKeepAliveTimeout);  // MQTT-3.1.2-22
  } else {
    parts.timers.arm_login(connection, now, due);
  }
}

}  // namespace godwit::front
