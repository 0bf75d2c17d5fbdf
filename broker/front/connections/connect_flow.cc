#include "broker/front/connections/connect_flow.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "broker/front/common/mutant.h"
#include "broker/front/state/connect_packet.h"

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

}  // namespace

void ConnectFlow::connect(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (!connection.is<AwaitConnect>()) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kProtocolError, now);
    return;
  }
  const auto packet = mqtt::decode_connect(frame, needs_.settings.limits.codec);
  if (!packet) {
    connection.version = version_of_refusal(frame);
    needs_.lifecycle.malformed(connection, packet.error(), now);
    return;
  }
  connection.version = packet->version;
  connection.maximum_packet_size = packet->properties.number(PropertyId::kMaximumPacketSize)
                                       .value_or(UINT32_MAX);  // Also limits refusals.
  if (!needs_.settings.offers.server_reference.empty()) {
    needs_.lifecycle.redirect(connection);
    return;
  }
  const ReasonCode refusal = check(*packet);
  if (refusal != ReasonCode::kSuccess) {
    const std::size_t logged_bytes = needs_.settings.limits.client_id_bytes_max;
    needs_.lifecycle.refuse(connection, packet->client_id.substr(0, logged_bytes), refusal);
    return;
  }
  if (!needs_.admission.has_room_for(packet->keep_alive_seconds, now)) {
    needs_.lifecycle.refuse(connection, packet->client_id, ReasonCode::kServerBusy, kTooManyWait);
    return;
  }
  auto pending = take_connect(*packet, needs_.settings.limits, now);
  if (packet->client_id.empty()) {
    pending->key.client_id = make_client_id();
    pending->client_id_assigned = true;
  }
  access::AuthenticationQuestion question = take_question(*packet, *pending);
  auto* credentials = std::get_if<access::Credentials>(&question);
  if (credentials != nullptr && connection.certificate_name != nullptr) {
    credentials->certificate_name = *connection.certificate_name;
  }
  connection.state = Authenticating{std::move(pending)};
  needs_.wire.effect(Authenticate{connection.id, std::move(question)});
}

ReasonCode ConnectFlow::check(const mqtt::Connect& packet) const {
  if (needs_.delivery.over_memory_budget()) {
    return ReasonCode::kServerBusy;
  }
  if (packet.client_id.size() > needs_.settings.limits.client_id_bytes_max) {
    return ReasonCode::kClientIdentifierNotValid;  // MQTT-3.1.3-8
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

std::string ConnectFlow::make_client_id() {
  // MQTT-3.1.3-6: 120 random bits make the id unique without a check.
  constexpr std::string_view kAlphabet = "0123456789abcdefghijklmnopqrstuv";
  std::string id = "auto-";
  for (int word = 0; word < 2; ++word) {
    std::uint64_t bits = needs_.random.next_u64();
    for (int i = 0; i < 12; ++i, bits >>= 5U) {
      id += kAlphabet[bits & 31U];
    }
  }
  return id;
}

void ConnectFlow::authenticated(Connection& connection, access::AuthenticationResult result,
                                Instant now) {
  auto* waiting = std::get_if<Authenticating>(&connection.state);
  CHECK(waiting != nullptr);
  ReasonCode refusal = refusal_of(result.verdict);
  // A client with a certificate must log in under the certificate's name, with any method.
  if (refusal == ReasonCode::kSuccess && connection.certificate_name != nullptr &&
      result.principal.user_name != *connection.certificate_name) {
    refusal = ReasonCode::kBadUserNameOrPassword;
  }
  if (refusal != ReasonCode::kSuccess) {
    needs_.lifecycle.refuse(connection, refusal);
    return;
  }
  std::unique_ptr<PendingConnect> pending = std::move(waiting->connect);
  pending->key.tenant = result.principal.tenant;
  pending->principal = std::move(result.principal);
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
  if (pending->will &&
      !needs_.policy.authorize({pending->principal, pending->key.client_id},
                               access::Action::kPublish, pending->will->message->topic())) {
    needs_.probe.denied(DeniedAction::kWill);
    needs_.lifecycle.refuse(connection, pending->key.client_id.view(), ReasonCode::kNotAuthorized);
    return;
  }
  ask_owner(connection, std::move(pending), now);
}

void ConnectFlow::adopted(Connection& connection, std::unique_ptr<PendingConnect> connect,
                          Instant now) {
  connection.version = connect->version;
  // The owner may have changed during the handover, so the home is asked again.
  ask_owner(connection, std::move(connect), now);
}

void ConnectFlow::ask_owner(Connection& connection, std::unique_ptr<PendingConnect> connect,
                            Instant now) {
  const OpenRequest request{
      .key = connect->key, .connection = connection.id, .from = needs_.settings.self};
  connection.state = AwaitOpen{std::move(connect)};
  const ThreadIndex home = home_of(request.key, needs_.settings);
  if (home == needs_.settings.self) {
    opened(connection, needs_.registry.open(request), now);
  } else {
    needs_.mailroom.control(home, request);
  }
}

void ConnectFlow::opened(Connection& connection, const OpenAnswer& answer, Instant now) {
  auto* waiting = std::get_if<AwaitOpen>(&connection.state);
  if (waiting == nullptr) {
    return;
  }
  std::unique_ptr<PendingConnect> pending = std::move(waiting->connect);
  if (answer.owner != needs_.settings.self) {
    pending->peer.address = std::move(connection.address);
    if (connection.certificate_name != nullptr) {
      pending->peer.certificate_name = *connection.certificate_name;
    }
    connection.state = HandedOver{};
    needs_.probe.connection_handed_over();
    needs_.wire.effect(HandOver{connection.id.index, answer.owner, std::move(pending)});
    return;
  }
  const SessionSlot* slot = needs_.sessions.find(pending->key);
  if (slot != nullptr && slot->connection != nullptr && !slot->belongs_to_shard()) {
    take_overs_.push_back({connection.id, pending->key, answer.epoch});
    waiting->connect = std::move(pending);
    return;
  }
  attach(connection, std::move(pending), answer.epoch, now);
}

void ConnectFlow::take_over_waiting(Instant now) {
  for (const TakeOver& take_over : std::exchange(take_overs_, {})) {
    Connection* connection = needs_.connections.find(take_over.by);
    auto* waiting = connection == nullptr ? nullptr : std::get_if<AwaitOpen>(&connection->state);
    if (waiting == nullptr) {
      open_unwanted({.key = take_over.key,
                     .connection = take_over.by,
                     .owner = needs_.settings.self,
                     .epoch = take_over.epoch});
    } else {
      attach(*connection, std::move(waiting->connect), take_over.epoch, now);
    }
  }
}

void ConnectFlow::open_unwanted(const OpenAnswer& answer) {
  if (answer.owner != needs_.settings.self) {
    return;
  }
  if (needs_.pending_opens.renew(answer.key, answer.epoch)) {
    return;
  }
  SessionSlot* slot = needs_.sessions.find(answer.key);
  if (slot == nullptr) {
    needs_.lifecycle.give_back(answer.key, answer.epoch);
  } else {
    slot->session.epoch = answer.epoch;
  }
}

void ConnectFlow::attach(Connection& connection, std::unique_ptr<PendingConnect> connect,
                         std::uint64_t epoch, Instant now) {
  SessionSlot* slot = needs_.sessions.find(connect->key);
  if (slot != nullptr && !slot->belongs_to_shard()) {
    // The session takes the new epoch, even if this connection is refused below.
    slot->session.epoch = epoch;
    if (slot->session.principal != connect->principal) {
      meet_other_user(connection, std::move(connect), *slot, now);
      return;
    }
    const bool goes_on = !connect->clean_start && slot->session.is_persistent();
    needs_.lifecycle.take_over(*slot, goes_on, now);
    if (!goes_on) {
      needs_.lifecycle.end_session(*slot, now);
      // Ending the session released the client id, so this connection requests it again.
      ask_owner(connection, std::move(connect), now);
      return;
    }
  }
  if (needs_.link.exists()) {
    await_shard(connection, std::move(connect), epoch, now);
    return;
  }
  const bool session_present = slot != nullptr;
  begin(connection, *connect, slot != nullptr ? *slot : make_session(*connect, epoch, nullptr),
        session_present, now);
}

void ConnectFlow::meet_other_user(Connection& connection, std::unique_ptr<PendingConnect> connect,
                                  SessionSlot& slot, Instant now) {
  const access::Logins* logins = needs_.settings.logins;
  const access::SessionOwner owner{slot.session.principal.user_name.view(),
                                   slot.session.by_certificate};
  if (logins == nullptr || logins->can_log_in(owner)) {
    needs_.lifecycle.refuse(connection, connect->key.client_id.view(),
                            ReasonCode::kClientIdentifierNotValid, kSessionOfAnotherUser);
    return;
  }
  needs_.probe.session_abandoned();
  needs_.lifecycle.take_over(slot, false, now);
  needs_.lifecycle.end_session(slot, now);
  ask_owner(connection, std::move(connect), now);
}

SessionSlot& ConnectFlow::make_session(const PendingConnect& connect, std::uint64_t epoch,
                                       std::unique_ptr<InShard> in_shard) {
  SessionSlot& slot = needs_.sessions.add(connect.key);
  slot.in_shard = std::move(in_shard);
  slot.session.principal = connect.principal;
  slot.session.epoch = epoch;
  if (slot.in_shard == nullptr || slot.is_registered()) {  // Otherwise the shard counts it.
    needs_.probe.session_created();
  }
  return slot;
}

void ConnectFlow::take_subscriptions(SessionSlot& slot,
                                     const std::vector<records::Subscribe::One>& all) {
  if (planted(Mutant::kSubscriptionsNotTaken)) {
    return;
  }
  for (const records::Subscribe::One& one : all) {
    const auto filter = mqtt::TopicFilter::from_checked(one.filter);
    const auto allowed = needs_.policy.authorize_filter(slot.session.subject(), filter);
    needs_.subscriptions.add(slot,
                             {.filter = filter,
                              .options = {.qos = one.options.qos,
                                          .no_local = one.options.no_local,
                                          .retain_as_published = one.options.retain_as_published}},
                             one.options.identifier, allowed);
    if (one.options.is_barred) {
      needs_.subscriptions.was_barred(slot, filter);
    }
    if (one.options.retained_pending) {
      const std::uint64_t read =
          needs_.retained.resume(slot, filter,
                                 {.qos = one.options.qos,
                                  .all_topics_allowed = allowed == access::FilterAccess::kAll,
                                  .identifier = one.options.identifier},
                                 one.options.retained_read);
      needs_.retained.begin(read, needs_.long_fanouts.last_added());
    }
  }
}

void ConnectFlow::begin(Connection& connection, const PendingConnect& connect, SessionSlot& slot,
                        bool session_present, Instant now) {
  slot.connection = &connection;
  if (connection.certificate_name != nullptr) {
    slot.session.by_certificate = true;
  }
  slot.session.expiry_interval_seconds = connect.session_expiry_seconds;
  if (slot.in_shard == nullptr) {
    slot.will = connect.will;
  }
  connection.qos2_ids_before = static_cast<std::uint16_t>(slot.session.received_qos2.size());
  connection.is_bridge = connect.is_bridge;
  connection.keep_alive_seconds = connect.keep_alive_seconds;
  connection.maximum_packet_size = connect.maximum_packet_size;
  const std::uint16_t alias_maximum =
      std::min(connect.topic_alias_maximum, needs_.settings.limits.topic_alias_maximum);
  if (alias_maximum != 0) {
    connection.aliases =
        std::make_unique<TopicAliases>(alias_maximum, needs_.settings.limits.topic_alias_bytes_max);
  }
  if (!connect.authentication_method.empty()) {
    connection.reauthentication = std::make_unique<Reauthentication>();
    connection.reauthentication->method = connect.authentication_method;
  }
  connection.last_packet = now;
  connection.state = Open{&slot};
  if (connection.keep_alive_seconds != 0) {
    needs_.timers.arm(connection, keep_alive_deadline(connection));
  }
  needs_.probe.connect_accepted();
  if (!send_connack(connection, connect, session_present)) {
    // E-058: the connection is closed if the CONNACK exceeds the client's Maximum Packet Size.
    // MQTT-3.14.0-1: no DISCONNECT is sent either, although it might fit.
    needs_.lifecycle.close_silently(connection, ReasonCode::kPacketTooLarge, now);
    return;
  }
  needs_.subscriptions.authorize_again(slot);
  needs_.delivery.resume(slot, connect.receive_maximum, now);
  needs_.shared.connected(slot);
  needs_.wire.effect(ResumeInput{connection.id.index});
}

}  // namespace godwit::front
