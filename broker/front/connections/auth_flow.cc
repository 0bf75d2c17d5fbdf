#include "broker/front/connections/auth_flow.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/front/connections/admission/tenant_gate.h"
#include "broker/front/connections/ownership/proven_names.h"
#include "broker/front/state/connect_packet.h"

namespace godwit::front {
namespace {

using mqtt::PropertyId;
using mqtt::ReasonCode;
using Phase = Reauthentication::Phase;

// MQTT-4.12.0-5
bool names(const mqtt::Auth& packet, std::string_view method) {
  return packet.properties.text(PropertyId::kAuthenticationMethod) == method;
}

// MQTT-4.12.1-2. DISCONNECT has no reason code for bad credentials or a bad method.
ReasonCode reason_of_failure(access::AuthenticationVerdict verdict) {
  const bool try_later = verdict == access::AuthenticationVerdict::kBusy ||
                         verdict == access::AuthenticationVerdict::kUnavailable;
  return try_later ? ReasonCode::kServerBusy : ReasonCode::kNotAuthorized;
}

// Counts a renewal. Returns false if the client has asked for too many.
bool may_renew(Reauthentication& again, Instant now) {
  again.paid_until = std::max(again.paid_until, now) + kRenewalInterval;
  return again.paid_until <= now + kRenewalsAtOnceMax * kRenewalInterval;
}

}  // namespace

AuthFlow::AuthFlow(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      renewed_(&metrics.add({MetricKind::kCounter, "godwit_logins_renewed_total",
                             "Logins that a client has renewed with AUTH."})) {}

void AuthFlow::ask_for_more(Connection& connection, access::AuthenticationResult result) {
  auto* waiting = std::get_if<Authenticating>(&connection.state);
  CHECK(waiting != nullptr && result.exchange != nullptr);
  std::unique_ptr<PendingConnect> connect = std::move(waiting->connect);
  const std::string& method = connect->authentication_method;
  if (!send(connection, ReasonCode::kContinueAuthentication, method, result.data)) {
    needs_.lifecycle.close_silently(connection, ReasonCode::kPacketTooLarge);
    return;
  }
  connection.state = Exchanging{std::move(connect), std::move(result.exchange)};
  needs_.wire.effect(ResumeInput{connection.id.index});
}

void AuthFlow::go_on(Connection& connection, const mqtt::Frame& frame) {
  const mqtt::DecodeContext context = decode_context(connection, needs_.settings.limits.codec);
  if (frame.type == mqtt::PacketType::kDisconnect) {
    const auto packet = mqtt::decode_disconnect(frame, context);
    if (packet) {
      needs_.lifecycle.close_silently(connection, packet->reason_code);
    } else {
      needs_.lifecycle.malformed(connection, packet.error());
    }
    return;
  }
  if (frame.type != mqtt::PacketType::kAuth) {
    needs_.lifecycle.refuse(connection, ReasonCode::kProtocolError,
                            "only AUTH or DISCONNECT before CONNACK");
    return;
  }
  const auto packet = mqtt::decode_auth(frame, context);
  if (!packet) {
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  auto& exchanging = std::get<Exchanging>(connection.state);
  // MQTT-4.12.0-3
  if (packet->reason_code != ReasonCode::kContinueAuthentication ||
      !names(*packet, exchanging.connect->authentication_method)) {
    needs_.lifecycle.refuse(connection, ReasonCode::kProtocolError,
                            "AUTH with another method or reason");
    return;
  }
  access::ExchangeStep step{.method = exchanging.connect->authentication_method,
                            .data = take_authentication_data(packet->properties),
                            .exchange = std::move(exchanging.exchange)};
  connection.state = Authenticating{std::move(exchanging.connect)};
  ask(connection, std::move(step));
}

void AuthFlow::authenticate_again(Connection& connection, const mqtt::Frame& frame) {
  // An AUTH packet has the same size limit as a CONNECT, which bounds the state of an exchange.
  if (frame.bytes.size() > needs_.settings.limits.connect_packet_size_max) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kPacketTooLarge);
    return;
  }
  const auto packet =
      mqtt::decode_auth(frame, decode_context(connection, needs_.settings.limits.codec));
  if (!packet) {
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  Reauthentication* again = connection.login != nullptr ? connection.login->again.get() : nullptr;
  // MQTT-4.12.0-7: AUTH needs a method in CONNECT. MQTT-4.12.1-1: 0x19 begins, 0x18 continues.
  const bool begins = packet->reason_code == ReasonCode::kReAuthenticate;
  const Phase expected = begins ? Phase::kNone : Phase::kAnswered;
  if (again == nullptr || !names(*packet, again->method) || again->phase != expected) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kProtocolError,
                                "AUTH that does not belong here");
    return;
  }
  if (begins && !connection.slot()->session.principal.grant.empty() &&
      !may_renew(*again, needs_.now)) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kQuotaExceeded,
                                "the client renews its login too often");
    return;
  }
  again->phase = Phase::kAsked;
  ask(connection, {.method = again->method,
                   .data = take_authentication_data(packet->properties),
                   .exchange = std::move(again->exchange)});
}

void AuthFlow::authenticated_again(Connection& connection, access::AuthenticationResult result) {
  Reauthentication& again = *connection.login->again;
  SessionSlot& slot = *connection.slot();
  const bool goes_on = result.verdict == access::AuthenticationVerdict::kContinue;
  // P-17: the session belongs to one principal, and no other principal may use it.
  const bool same = result.verdict == access::AuthenticationVerdict::kAccepted &&
                    result.principal == slot.session.principal &&
                    result.principal.grant.empty() == slot.session.principal.grant.empty();
  if (!goes_on && !same) {
    needs_.log.client_event(LogLevel::kInfo, "reauthentication_refused",
                            {{"peer", connection.address},
                             {"client", slot.session.key.client_id},
                             {"detail", result.cause}});
    needs_.lifecycle.disconnect(connection, reason_of_failure(result.verdict));
    return;
  }
  if (const auto left =
          same ? review_tenant(connection, result.principal, needs_.settings) : std::nullopt) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kNotAuthorized, left->explanation);
    return;
  }
  again.exchange = std::move(result.exchange);
  if (same && !result.principal.grant.empty() && renew(slot, result)) {
    again.phase = Phase::kStoring;
    again.last_data = std::move(result.data);
    return;
  }
  answer(connection, goes_on ? ReasonCode::kContinueAuthentication : ReasonCode::kSuccess,
         result.data);
}

bool AuthFlow::renew(SessionSlot& slot, const access::AuthenticationResult& result) {
  renewed_->increment();
  const access::LoginEnd old_end = std::exchange(slot.connection->login->end, result.end);
  needs_.timers.arm_login(*slot.connection, needs_.now);
  if (slot.session.principal.grant != result.principal.grant) {
    slot.session.principal.grant = result.principal.grant;
    needs_.long_fanouts.authorize_again();
    if (slot.retained_reads != nullptr) {
      needs_.retained.authorize_again();
    }
    needs_.subscriptions.authorize_again(slot);
  } else if (old_end.milliseconds_since_1970 == result.end.milliseconds_since_1970) {
    return false;
  }
  if (slot.in_shard == nullptr) {
    return false;
  }
  // A registered client has neither queue nor will. Its shard gets the login with the session.
  if (slot.is_registered()) {
    slot.in_shard->is_renewed = true;
    return false;
  }
  needs_.link.request(slot.in_shard->shard, renewal_of(slot),
                      {ShardWaiter::Kind::kRenewal, slot.in_shard->connection.value()});
  return true;
}

void AuthFlow::stored(Connection* connection) {
  if (connection != nullptr && connection->is<Open>()) {
    answer(*connection, ReasonCode::kSuccess,
           std::exchange(connection->login->again->last_data, {}));
  }
}

void AuthFlow::answer(Connection& connection, ReasonCode reason, const Bytes& data) {
  Reauthentication& again = *connection.login->again;
  again.phase = reason == ReasonCode::kSuccess ? Phase::kNone : Phase::kAnswered;
  if (!send(connection, reason, again.method, data)) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kPacketTooLarge);
  }
}

bool AuthFlow::send(Connection& connection, ReasonCode reason, std::string_view method,
                    const Bytes& data) {
  properties_.clear();
  mqtt::PropertiesWriter writer(properties_);
  writer.text(PropertyId::kAuthenticationMethod, method);
  if (!data.empty()) {
    writer.text(PropertyId::kAuthenticationData, as_text(data));
  }
  return needs_.wire.send(
      connection, mqtt::Auth{.reason_code = reason,
                             .properties = mqtt::PropertiesView::from_checked(properties_)});
}

void AuthFlow::ask(Connection& connection, access::ExchangeStep step) {
  step.client_id = client_id_of(connection);
  step.origin = origin_of(connection);
  needs_.wire.effect(Authenticate{connection.id, std::move(step)});
}

}  // namespace godwit::front
