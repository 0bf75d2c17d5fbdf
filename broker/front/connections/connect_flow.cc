#include "broker/front/connections/connect_flow.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/encoding/address.h"
#include "broker/front/connections/admission/tenant_gate.h"
#include "broker/front/connections/ownership/proven_names.h"
#include "broker/front/fanout/sender_stamp.h"
#include "broker/front/state/connect_packet.h"
#include "broker/front/state/connector_peer.h"

namespace godwit::front {
namespace {

using mqtt::PropertyId;
using mqtt::ReasonCode;

ReasonCode refusal_of(access::AuthenticationVerdict verdict) {
  switch (verdict) {
    case access::AuthenticationVerdict::kAccepted:
      return ReasonCode::kSuccess;
    case access::AuthenticationVerdict::kBadCredentials:
      return ReasonCode::kBadUserNameOrPassword;
    case access::AuthenticationVerdict::kNotAuthorized:
      return ReasonCode::kNotAuthorized;
    case access::AuthenticationVerdict::kBusy:
      return ReasonCode::kServerBusy;
    case access::AuthenticationVerdict::kUnavailable:
      return ReasonCode::kServerUnavailable;
    case access::AuthenticationVerdict::kUnknownMethod:
      return ReasonCode::kBadAuthenticationMethod;  // MQTT-4.12.0-1
    case access::AuthenticationVerdict::kContinue:
      break;  // kContinue is not a final verdict, and no caller passes it.
  }
  return ReasonCode::kNotAuthorized;
}

void stamp_will(PendingConnect& connect, const FrontSettings& settings) {
  if (!connect.will || settings.stamps.empty()) {
    return;
  }
  const Instant received = connect.will->message->received();
  mqtt::Publish will = mqtt::to_publish(*connect.will->message, received);
  const Sender sender{connect.key.client_id.view(), connect.principal.user_name.view(), true};
  if (Bytes properties; stamp_sender(will, sender, settings, properties)) {
    connect.will->message = mqtt::MessageRef::make(will, received);
  }
}

}  // namespace

void ConnectFlow::connect(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (!connection.is<AwaitConnect>()) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kProtocolError);
    return;
  }
  const auto packet =
      mqtt::decode_connect(frame, decode_context(connection, needs_.settings.limits.codec).limits);
  if (!packet) {
    connection.version = version_of_refusal(frame);
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  connection.version = packet->version;
  connection.maximum_packet_size = packet->properties.number(PropertyId::kMaximumPacketSize)
                                       .value_or(UINT32_MAX);  // Also limits refusals.
  if (connection.is_connector) {
    // It empties a queue, so neither a lack of memory nor a rule for clients may keep it out.
    auto own = take_connect(*packet, needs_.settings.limits, now);
    take_connector_terms(*packet, *own);
    own->key =
        session::make_key(needs_.settings.hash_key, TenantId(), std::move(own->key.client_id));
    ask_owner(connection, std::move(own), now);
    return;
  }
  if (!needs_.settings.offers.server_reference.empty()) {
    needs_.lifecycle.redirect(connection);
    return;
  }
  const ReasonCode refusal = check(connection, *packet);
  if (refusal != ReasonCode::kSuccess) {
    const std::size_t logged_bytes = needs_.settings.limits.client_id_bytes_max;
    needs_.lifecycle.refuse(connection, packet->client_id.substr(0, logged_bytes), refusal);
    return;
  }
  // This check spares the password's hash. `ask_owner` checks the name that the client has proven.
  if (is_banned(connection, packet->client_id, {}, now)) {
    return;
  }
  if (const auto over = needs_.rate_gate.before_login(connection, now)) {
    needs_.lifecycle.refuse(connection, packet->client_id, over->reason, over->explanation);
    return;
  }
  if (!needs_.admission.has_room_for(packet->keep_alive_seconds, now)) {
    needs_.lifecycle.refuse(connection, packet->client_id, ReasonCode::kServerBusy, kTooManyWait);
    return;
  }
  auto pending = take_connect(*packet, needs_.settings.limits, now);
  pending->asks_public_name = asks_public_name(*packet);
  pending->has_user_name = !packet->user_name.value_or("").empty();
  if (packet->client_id.empty()) {
    needs_.assigned_ids.assign(pending->key, now);
    pending->client_id_assigned = true;
  }
  Authenticate effect{connection.id, take_question(*packet, *pending)};
  std::visit([&](auto& one) { one.origin = origin_of(connection); }, effect.question);
  auto* credentials = std::get_if<access::Credentials>(&effect.question);
  if (credentials != nullptr && connection.proof != nullptr) {
    add_proven_name(*credentials, connection, needs_.settings);
  }
  connection.state = Authenticating{std::move(pending)};
  needs_.wire.effect(std::move(effect));
}

ReasonCode ConnectFlow::check(const Connection& connection, const mqtt::Connect& packet) const {
  if (needs_.settings.is_over_budget(needs_.probe.memory_bytes())) {
    return ReasonCode::kServerBusy;
  }
  if (packet.client_id.size() > needs_.settings.limits.client_id_bytes_max) {
    return ReasonCode::kClientIdentifierNotValid;  // MQTT-3.1.3-8
  }
  const auto begins_id = [&](std::string_view text) {
    return mqtt::own_client_id(packet.client_id).starts_with(text);
  };
  if (!connection.is_local && std::ranges::any_of(needs_.settings.gateway_prefixes, begins_id)) {
    return ReasonCode::kClientIdentifierNotValid;
  }
  // E-082: MQTT 3.1.1 assigns a client id only to a clean session, and 3.1 never assigns one.
  if (packet.client_id.empty() &&
      (packet.version == mqtt::ProtocolVersion::k3_1 ||
       (packet.version == mqtt::ProtocolVersion::k3_1_1 && !packet.clean_start))) {
    return ReasonCode::kClientIdentifierNotValid;
  }
  const Offers& offers = needs_.settings.offers;
  if (packet.will && packet.will->qos > offers.maximum_qos) {
    return ReasonCode::kQosNotSupported;  // MQTT-3.2.2-12
  }
  if (packet.will && packet.will->retain && !offers.retained_messages) {
    return ReasonCode::kRetainNotSupported;  // MQTT-3.2.2-13
  }
  return ReasonCode::kSuccess;
}

bool ConnectFlow::is_banned(Connection& connection, std::string_view client_id,
                            std::string_view user_name, Instant now) {
  // A revocation list may have come since the handshake began.
  if (!revoked_certificate_of(connection, needs_.settings).empty()) {
    needs_.lifecycle.refuse(connection, client_id, ReasonCode::kNotAuthorized,
                            kCertificateIsRevoked);
    return true;
  }
  const access::Bans* bans = needs_.settings.bans.get();
  // Before the login it is unknown whose client id this is.
  const bool knows_id = needs_.settings.tenants == nullptr || !connection.is<AwaitConnect>();
  if (bans == nullptr || connection.is_connector ||
      !bans->find({knows_id ? client_id : "", user_name, host_in(connection.address),
                   connection.certificate_chain()},
                  now)) {
    return false;
  }
  needs_.lifecycle.refuse(connection, client_id, ReasonCode::kBanned);
  return true;
}

void ConnectFlow::authenticated(Connection& connection, access::AuthenticationResult&& result,
                                Instant now) {
  auto* waiting = std::get_if<Authenticating>(&connection.state);
  CHECK(waiting != nullptr);
  ReasonCode refusal = refusal_of(result.verdict);
  // A client with a certificate must log in under the certificate's name, with any method.
  if (refusal == ReasonCode::kSuccess && !connection.certificate_name().empty() &&
      result.principal.user_name.view() != connection.certificate_name()) {
    refusal = ReasonCode::kBadUserNameOrPassword;
  }
  if (refusal != ReasonCode::kSuccess) {
    needs_.lifecycle.refuse(connection, client_id_of(connection), refusal, {}, result.cause);
    return;
  }
  if (const std::string_view flaw =
          fit_client_id(*waiting->connect, result.principal, connection, needs_.settings);
      !flaw.empty()) {
    needs_.lifecycle.refuse(connection, ReasonCode::kClientIdentifierNotValid, flaw);
    return;
  }
  std::unique_ptr<PendingConnect> pending = std::move(waiting->connect);
  pending->principal = std::move(result.principal);
  pending->login_end = result.end;
  pending->authentication_data = std::move(result.data);
  // E-089: a will below $SYS is dropped, as a PUBLISH is. Bridges set such a will by default.
  if (pending->will && is_broker_topic(pending->will->message->topic())) {
    needs_.probe.denied(DeniedAction::kWill);
    needs_.log.client_event(LogLevel::kInfo, "will_dropped",
                            {{"peer", connection.address},
                             {"client", pending->key.client_id},
                             {"detail", "only the broker publishes below $SYS"}});
    pending->will.reset();
  }
  assign_for_tenant(connection, *pending, now);
  if (is_refused(connection, *pending, enter_tenant(connection, *pending, needs_.settings))) {
    return;
  }
  pending->key = session::make_key(needs_.settings.hash_key, pending->principal.tenant,
                                   std::move(pending->key.client_id));
  if (pending->will &&
      !needs_.policy.authorize(
          {pending->principal, pending->key.client_id, false, pending->mount.empty()},
          access::Request::to_publish(pending->will->message->qos(),
                                      pending->will->message->retain()),
          pending->will->message->topic())) {
    needs_.probe.denied(DeniedAction::kWill);
    needs_.lifecycle.refuse(connection, pending->key.client_id.view(), ReasonCode::kNotAuthorized);
    return;
  }
  stamp_will(*pending, needs_.settings);
  ask_owner(connection, std::move(pending), now);
}

void ConnectFlow::assign_for_tenant(const Connection& connection, PendingConnect& connect,
                                    Instant now) {
  if (connect.client_id_assigned && !connection.is_local && needs_.settings.tenants != nullptr) {
    // The shard of a tenant's client follows from the stored id.
    if (const auto tenant = needs_.settings.tenants->choose(
            connect.principal, needs_.settings.listener_name(connection.listener));
        tenant && *tenant != nullptr) {
      needs_.assigned_ids.assign(connect.key, now, (*tenant)->definition.name);
    }
  }
}

void ConnectFlow::adopted(Connection& connection, std::unique_ptr<PendingConnect> connect,
                          Instant now) {
  connection.version = connect->version;
  // The tenants and the owner may have changed during the handover, so both are asked again.
  if (!is_refused(connection, *connect, enter_tenant(connection, *connect, needs_.settings))) {
    ask_owner(connection, std::move(connect), now);
  }
}

bool ConnectFlow::is_refused(Connection& connection, const PendingConnect& connect,
                             const std::optional<tenancy::Refusal>& refusal) {
  if (refusal) {
    needs_.lifecycle.refuse(connection, connect.key.client_id.view(), refusal->reason,
                            refusal->explanation, refusal->cause);
  }
  return refusal.has_value();
}

// --- the owner of the client id ------------------------------------------------------------------

void ConnectFlow::ask_owner(Connection& connection, std::unique_ptr<PendingConnect> connect,
                            Instant now) {
  if (is_banned(connection, connect->key.client_id.view(), connect->principal.user_name.view(),
                now)) {
    return;
  }
  // An operator may have removed the user while the password was checked.
  if (const std::string_view user = connect->principal.user_name.view();
      !user.empty() && connect->principal.grant.empty() && !connection.is_connector &&
      connection.certificate_name().empty() && needs_.settings.logins != nullptr &&
      !needs_.settings.logins->can_log_in({user, false})) {
    needs_.lifecycle.refuse(connection, connect->key.client_id.view(),
                            ReasonCode::kBadUserNameOrPassword);
    return;
  }
  if (const auto over = needs_.rate_gate.after_login(connection, *connect, now)) {
    needs_.lifecycle.refuse(connection, connect->key.client_id.view(), over->reason,
                            over->explanation);
    return;
  }
  if (is_refused(connection, *connect, count_for_tenant(connection, *connect, needs_.settings))) {
    return;
  }
  const auto answer = needs_.client_ids.request(connect->key, connection.id);
  connection.state = AwaitOpen{std::move(connect)};
  if (answer) {
    hear_owner(*answer, now);
  }
}

Connection* ConnectFlow::asker_of(const OpenAnswer& answer) {
  Connection* connection = needs_.connections.find(answer.connection);
  if (connection == nullptr || !connection->is<AwaitOpen>()) {
    needs_.client_ids.unwanted(answer);
    return nullptr;
  }
  return connection;
}

SessionSlot* ConnectFlow::own_session(const session::SessionKey& key) {
  SessionSlot* slot = needs_.sessions.find(key);
  return slot != nullptr && !slot->belongs_to_shard() ? slot : nullptr;
}

void ConnectFlow::hear_owner(const OpenAnswer& answer, Instant now) {
  Connection* connection = asker_of(answer);
  if (connection == nullptr) {
    return;
  }
  if (answer.owner == needs_.settings.self && own_session(answer.key) != nullptr) {
    take_overs_.push_back(answer);
    return;
  }
  auto connect = std::move(std::get<AwaitOpen>(connection->state).connect);
  if (answer.owner == needs_.settings.self) {
    needs_.session_opens.begin(*connection, std::move(connect), answer.epoch, now);
    return;
  }
  // A local client cannot move. It comes here only if its gateway has not known the proven user.
  if (connection->is_local) {
    needs_.lifecycle.refuse(*connection, connect->key.client_id.view(), ReasonCode::kServerBusy,
                            "another thread still serves the session");
    return;
  }
  connect->peer.address = std::move(connection->address);
  connect->peer.certificate_name = connection->certificate_name();
  connect->peer.certificate_chain = connection->certificate_chain();
  connection->state = HandedOver{};
  needs_.probe.connection_handed_over();
  needs_.wire.effect(HandOver{connection->id.index, answer.owner, std::move(connect)});
}

void ConnectFlow::take_over_waiting(ShardLink& link, Instant now) {
  if (!has_waiting()) {
    return;
  }
  const auto has_held_input = [this](const OpenAnswer& answer) {
    const SessionSlot* slot = own_session(answer.key);
    return slot != nullptr && slot->connection->delays_takeover();
  };
  const auto is_held = [this, has_held_input] {
    return std::ranges::any_of(take_overs_, has_held_input);
  };
  if (std::exchange(pause_, Pause::kNone) == Pause::kNone && is_held()) {
    pause_ = Pause::kLasts;
    link.after_held_input(is_held, [this] { pause_ = Pause::kOver; });
    return;
  }
  for (const OpenAnswer& answer : std::exchange(take_overs_, {})) {
    Connection* connection = asker_of(answer);
    if (connection == nullptr) {
      continue;
    }
    auto connect = std::move(std::get<AwaitOpen>(connection->state).connect);
    if (SessionSlot* slot = own_session(answer.key)) {
      slot->session.epoch = answer.epoch;  // This holds even if the connection is refused.
      take_over(*connection, std::move(connect), *slot, now);
    } else {
      needs_.session_opens.begin(*connection, std::move(connect), answer.epoch, now);
    }
  }
}

void ConnectFlow::take_over(Connection& connection, std::unique_ptr<PendingConnect> connect,
                            SessionSlot& slot, Instant now) {
  // P-17: the session of another user ends only if that user can no longer log in.
  if (slot.session.principal != connect->principal) {
    const access::Logins* logins = needs_.settings.logins;
    if (logins == nullptr ||
        logins->can_log_in({slot.session.principal.user_name.view(), slot.session.by_certificate,
                            false, !slot.session.principal.grant.empty()})) {
      needs_.lifecycle.refuse(connection, connect->key.client_id.view(),
                              ReasonCode::kClientIdentifierNotValid, kSessionOfAnotherUser);
      return;
    }
    needs_.probe.session_abandoned();
  }
  needs_.lifecycle.take_over(slot);
  // Ending the session released the client id, so this connection requests it again.
  ask_owner(connection, std::move(connect), now);
}

}  // namespace godwit::front
