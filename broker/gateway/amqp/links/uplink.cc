#include "broker/gateway/amqp/links/uplink.h"

#include <utility>

#include "broker/mqtt/codec/encoder.h"
#include "broker/mqtt/text/connector_terms.h"
#include "broker/mqtt/text/gateway_terms.h"

namespace godwit::amqp {
namespace {

Reason reason_of(mqtt::ReasonCode code) {
  using mqtt::ReasonCode;
  switch (code) {
    case ReasonCode::kBadUserNameOrPassword:
    case ReasonCode::kNotAuthorized:
    case ReasonCode::kBanned:
    case ReasonCode::kBadAuthenticationMethod:
      return Reason::kNotAuthorized;
    case ReasonCode::kQuotaExceeded:
    case ReasonCode::kMessageRateTooHigh:
    case ReasonCode::kConnectionRateExceeded:
      return Reason::kQuotaExceeded;
    case ReasonCode::kTopicFilterInvalid:
    case ReasonCode::kTopicNameInvalid:
    case ReasonCode::kClientIdentifierNotValid:
      return Reason::kBadAddress;
    case ReasonCode::kPayloadFormatInvalid:
      return Reason::kBadMessage;
    case ReasonCode::kPacketTooLarge:
      return Reason::kTooLarge;
    case ReasonCode::kSharedSubscriptionsNotSupported:
    case ReasonCode::kWildcardSubscriptionsNotSupported:
      return Reason::kNotSupported;
    default:
      return Reason::kUnavailable;
  }
}

}  // namespace

Refusal refusal_of(mqtt::ReasonCode code, std::string_view what) {
  return {reason_of(code), std::string("the broker has refused ")
                               .append(what)
                               .append(": ")
                               .append(mqtt::reason_code_name(code))};
}

Refusal refusal_of(client::RequestError error) {
  const Reason other =
      error == client::RequestError::kOffline ? Reason::kUnavailable : Reason::kNotSupported;
  return {error == client::RequestError::kTooLarge ? Reason::kTooLarge : other,
          std::string(client::request_error_text(error))};
}

client::ClientSettings client_settings(const Context& context, std::string client_id) {
  client::ClientSettings settings;
  settings.client_id = std::move(client_id);
  settings.user_name = context.credentials.user_name;
  settings.password = context.credentials.password;
  settings.acknowledges_late = true;
  settings.connects_once = true;
  settings.keep_alive_seconds = 0;
  settings.limits.in_flight_max = Limits::kCredit;
  settings.limits.output_bytes_max = SIZE_MAX;  // The port takes all output in each round.
  return settings;
}

Uplink::Uplink(Context& context, client::ClientSettings settings)
    : context_(context), id_(MqttId{++context.last_uplink}), client_(std::move(settings)) {
  context_.uplinks.emplace(id_, this);
  context_.port.open_mqtt(id_);
  client_.connect(context_.now);
}

void Uplink::receive(ByteView bytes) {
  if (input_.empty()) {
    return append(input_, bytes.subspan(client_.receive(bytes, context_.now, *this)));
  }
  append(input_, bytes);
  if (const std::size_t used = client_.receive(input_, context_.now, *this); used > 0) {
    input_ = Bytes(input_.begin() + static_cast<std::ptrdiff_t>(used), input_.end());
  }
}

void Uplink::lost() {
  is_open_ = false;
  context_.uplinks.erase(id_);
  client_.lost(*this);
}

void Uplink::flush() {
  if (context_.is_due(client_.next_deadline())) {
    client_.tick(context_.now, *this);
    context_.deadline = context_.now;  // The owner has to see what came of it.
  }
  collect_output();
  if (!output_.empty()) {
    context_.port.write_mqtt(id_, output_);
    recycle(output_);
  }
}

void Uplink::collect_output() {
  append(output_, client_.output());
  client_.sent(client_.output().size(), context_.now);
}

void Uplink::pause(bool is_paused) {
  if (is_open_ && std::exchange(is_paused_, is_paused) != is_paused) {
    context_.port.pause_mqtt(id_, is_paused);
  }
}

void Uplink::acknowledge(mqtt::PacketId id, mqtt::ReasonCode reason) {
  --unacknowledged_;
  mqtt::encode(mqtt::PublishAck{.packet_id = id, .reason_code = reason, .properties = {}},
               mqtt::ProtocolVersion::k5_0, output_);
}

void Uplink::close(bool ends_session) {
  if (!is_open_) {
    return;
  }
  if (client_.online()) {
    collect_output();
    Bytes properties;
    if (ends_session) {
      mqtt::PropertiesWriter(properties).number(mqtt::PropertyId::kSessionExpiryInterval, 0);
    }
    mqtt::encode(mqtt::Disconnect{.properties = mqtt::PropertiesView::from_checked(properties)},
                 mqtt::ProtocolVersion::k5_0, output_);
    context_.port.write_mqtt(id_, output_);
  }
  client_.disconnect();
  is_open_ = false;
  context_.uplinks.erase(id_);
  context_.port.close_mqtt(id_);
}

void Uplink::connected(const client::Connected& event) {
  has_new_session_ = !event.session_present;
  has_empty_session_ = true;
  mqtt::Property one;
  for (auto walk = event.properties.walk(); walk.next(one);) {
    if (one.is_user_property(kProvenUserProperty)) {
      context_.proven_user = one.value;
    } else if (one.is_user_property(mqtt::kPrincipalTerm)) {
      context_.principal = one.value;
    } else if (one.is_user_property(mqtt::kFilterTerm)) {
      has_empty_session_ = false;
    }
  }
}

void Uplink::refused(const client::Refusal& refusal) {
  failure_ = refusal_of(refusal.reason, "the login");
}

void Uplink::message(const mqtt::Publish& publish) {
  if (publish.qos == mqtt::Qos::kAtLeastOnce) {
    // The client keeps PUBACKs in order, so one slow message would fill the window. Godwit takes
    // them in any order. So the client's PUBACK is dropped here, and `acknowledge` writes another.
    collect_output();
    client_.acknowledge(publish.packet_id, context_.now);
    client_.sent(client_.output().size(), context_.now);
    ++unacknowledged_;
  }
  if (on_message) {
    on_message(publish);
  }
}

void Uplink::subscribed(mqtt::PacketId /*id*/, ByteView reason_codes) {
  const auto code = static_cast<mqtt::ReasonCode>(reason_codes.front());
  is_subscribed_ = !mqtt::is_error(code);
  if (!is_subscribed_) {
    failure_ = refusal_of(code, "the subscription");
  }
}

void Uplink::disconnected(const client::Ending& ending) {
  if (ending.by != client::EndedBy::kServer) {
    failure_ = {Reason::kUnavailable, "the connection to the broker has ended"};
  } else if (ending.reason == mqtt::ReasonCode::kSessionTakenOver) {
    failure_ = {Reason::kStolen, "the link was attached on another connection"};
  } else if (ending.reason == mqtt::ReasonCode::kMaximumConnectTime) {
    failure_ = {Reason::kNotAuthorized, "the login has expired"};
  } else {
    failure_ = {
        Reason::kEndedByBroker,
        std::string("the broker has ended it: ").append(mqtt::reason_code_name(ending.reason))};
  }
}

}  // namespace godwit::amqp
