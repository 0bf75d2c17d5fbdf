#include "broker/front/connections/session_start.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/state/connector_peer.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/mqtt/text/connector_terms.h"
#include "broker/mqtt/text/gateway_terms.h"
#include "broker/mqtt/text/tenant_names.h"
#include "broker/session/facts.h"

namespace godwit::front {

using mqtt::PropertyId;

namespace {

std::string fingerprint_of(const PendingConnect& connect, HashKey key) {
  std::string text(mqtt::tenant_of(connect.key.client_id.view()));
  text.append(1, '\0').append(connect.principal.user_name.view());  // No name has this character.
  text.append(1, '\0').append(connect.principal.grant.encoded());
  return std::to_string(session::hash_of(key, connect.key.tenant, text));
}

void note_login(Connection& connection, const PendingConnect& connect) {
  const access::LoginEnd& end = connect.login_end;
  const bool has_method = !connect.authentication_method.empty();
  if (!has_method && end.disconnect_at == kNever && end.reuse_until == kNever &&
      end.milliseconds_since_1970 == 0) {
    return;
  }
  std::unique_ptr<LoginState>& login = connection.login;  // The client of a tenant has one already.
  if (login == nullptr) {
    login = std::make_unique<LoginState>();
  }
  login->end = end;
  if (has_method) {
    login->again = std::make_unique<Reauthentication>();
    login->again->method = connect.authentication_method;
  }
}

// Returns the id by which the client knows itself.
std::string_view own_id_of(const PendingConnect& connect) {
  const std::string_view id = connect.key.client_id.view();
  return connect.mount.empty() ? id : mqtt::own_client_id(id);
}

}  // namespace

SessionSlot& SessionStart::make_session(const PendingConnect& connect, std::uint64_t epoch,
                                        std::unique_ptr<InShard> in_shard) {
  SessionSlot& slot = needs_.sessions.add(connect.key);
  slot.in_shard = std::move(in_shard);
  slot.session.principal = connect.principal;
  slot.session.is_connector = connect.own_queue.has_value();
  slot.session.has_no_tenant = connect.mount.empty();
  slot.session.epoch = epoch;
  if (slot.in_shard == nullptr || slot.is_registered()) {  // Otherwise the shard counts it.
    needs_.probe.session_created();
  }
  return slot;
}

void SessionStart::take_subscriptions(SessionSlot& slot,
                                      const std::vector<records::Subscribe::One>& all) {
  if (planted(Mutant::kSubscriptionsNotTaken)) {
    return;
  }
  access::FilterBudget budget;
  for (const records::Subscribe::One& one : all) {
    const auto filter = mqtt::TopicFilter::from_checked(one.filter);
    // A group may skip a member whose filter is not judged to the end, so that gets a budget of its
    // own.
    access::FilterBudget own;
    const auto allowed = needs_.policy.authorize_filter(slot.session.subject(), filter,
                                                        filter.is_shared() ? own : budget);
    needs_.subscriptions.add(slot,
                             {.filter = filter,
                              .options = {.qos = one.options.qos,
                                          .no_local = one.options.no_local,
                                          .retain_as_published = one.options.retain_as_published}},
                             one.options.identifier, allowed);
    if (filter.is_shared()) {
      needs_.subscriptions.resume_shared(slot, filter, one.options);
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

void SessionStart::begin(Connection& connection, const PendingConnect& connect, SessionSlot& slot,
                         bool session_present, Instant now) {
  slot.connection = &connection;
  slot.connected_at_seconds =
      static_cast<std::uint32_t>(session::whole_seconds(now.time_since_epoch()));
  if (!connection.certificate_name().empty()) {
    slot.session.by_certificate = true;
  }
  slot.session.expiry_interval_seconds = connect.session_expiry_seconds;
  connection.is_bridge = connect.is_bridge;
  connection.keep_alive_seconds = connect.keep_alive_seconds;
  connection.maximum_packet_size = connect.maximum_packet_size;
  connection.wants_reasons = mqtt::is_v5(connect.version) && connect.request_problem_information;
  const std::uint16_t alias_maximum =
      std::min(connect.topic_alias_maximum, needs_.settings.limits.topic_alias_maximum);
  if (alias_maximum != 0) {
    connection.aliases =
        std::make_unique<TopicAliases>(alias_maximum, needs_.settings.limits.topic_alias_bytes_max);
  }
  note_login(connection, connect);
  connection.last_packet = now;
  connection.state = Open{&slot};
  needs_.timers.arm_login(connection, now, keep_alive_deadline(connection));
  needs_.probe.connect_accepted();
  needs_.events.connected(connection, session_present);
  if (!send_connack(connection, connect, session_present)) {
    // E-058: the connection is closed if the CONNACK exceeds the client's Maximum Packet Size.
    // MQTT-3.14.0-1: no DISCONNECT is sent either, although it might fit.
    needs_.lifecycle.close_silently(connection, mqtt::ReasonCode::kPacketTooLarge);
    return;
  }
  // The login may have ended while the client waited. Only a DISCONNECT can say so.
  if (now >= connect.login_end.disconnect_at) {
    needs_.lifecycle.expire(connection);
    return;
  }
  needs_.subscriptions.authorize_again(slot);
  slot.session.window.set_limit(
      std::min(connect.receive_maximum, needs_.settings.limits.send_window_max));
  needs_.shared.connected(slot);
  needs_.wire.effect(ResumeInput{connection.id.index});
}

std::string SessionStart::response_information(const PendingConnect& connect) const {
  const std::string& offered = needs_.settings.offers.response_information;
  const std::string_view client_id = own_id_of(connect);
  // MQTT-3.1.2-28: Response Information is sent only if the client requests it.
  if (!connect.request_response_information || offered.empty()) {
    return {};
  }
  const std::size_t at = offered.find("%c");
  if (at == std::string::npos) {
    return offered;
  }
  // A client id with a wildcard cannot be part of a topic name.
  if (client_id.find_first_of("+#") != std::string_view::npos) {
    return {};
  }
  return offered.substr(0, at).append(client_id).append(offered, at + 2);
}

bool SessionStart::send_connack(Connection& connection, const PendingConnect& connect,
                                bool session_present) {
  mqtt::Connack connack{.session_present = session_present};
  if (!mqtt::is_v5(connect.version)) {
    return needs_.wire.send(connection, connack);
  }
  properties_.clear();
  const session::SessionLimits& limits = needs_.settings.limits;
  mqtt::PropertiesWriter writer(properties_);
  if (connect.session_expiry_seconds != connect.session_expiry_asked_seconds) {
    writer.number(PropertyId::kSessionExpiryInterval, connect.session_expiry_seconds);  // E-003
  }
  if (limits.receive_maximum != 65'535 && !connection.is_connector) {
    writer.number(PropertyId::kReceiveMaximum, limits.receive_maximum);
  }
  const Offers& offers = needs_.settings.offers;
  if (offers.maximum_qos != mqtt::Qos::kExactlyOnce) {
    writer.number(PropertyId::kMaximumQos,
                  static_cast<std::uint32_t>(offers.maximum_qos));  // MQTT-3.2.2-9
  }
  if (!offers.retained_messages) {
    writer.number(PropertyId::kRetainAvailable, 0);
  }
  writer.number(
      PropertyId::kMaximumPacketSize,
      limits.codec.maximum_packet_size + (connection.is_connector ? kConnectorExtraBytes : 0));
  for (const std::string& filter : connect.stored_filters) {
    writer.pair(mqtt::kFilterTerm, filter);
  }
  if (connect.asks_public_name) {
    writer.pair(mqtt::kViaProperty, public_name(needs_.settings.shards.placement_key));
  }
  if (connection.is_local && !connect.principal.grant.empty()) {
    writer.pair(kProvenUserProperty, connect.principal.user_name.view());
  }
  if (connection.is_local && own_id_of(connect).starts_with(mqtt::kAmqpClientPrefix)) {
    writer.pair(mqtt::kPrincipalTerm,
                fingerprint_of(connect, needs_.settings.shards.placement_key));
  }
  if (connect.client_id_assigned) {
    writer.text(PropertyId::kAssignedClientIdentifier, own_id_of(connect));
  }
  if (connect.keep_alive_is_ours) {
    writer.number(PropertyId::kServerKeepAlive, connect.keep_alive_seconds);  // MQTT-3.1.2-21
  }
  if (limits.topic_alias_maximum != 0) {
    writer.number(PropertyId::kTopicAliasMaximum, limits.topic_alias_maximum);
  }
  if (!needs_.settings.offers.shared_subscriptions) {
    writer.number(PropertyId::kSharedSubscriptionAvailable, 0);  // E-035, E-118
  }
  const std::string response = response_information(connect);
  if (!response.empty()) {
    writer.text(PropertyId::kResponseInformation, response);
  }
  if (!connect.authentication_method.empty()) {
    writer.text(PropertyId::kAuthenticationMethod,
                connect.authentication_method);  // MQTT-4.12.0-5
    if (!connect.authentication_data.empty()) {
      writer.text(PropertyId::kAuthenticationData, as_text(connect.authentication_data));
    }
  }
  connack.properties = mqtt::PropertiesView::from_checked(properties_);
  return needs_.wire.send(connection, connack);
}

}  // namespace godwit::front
