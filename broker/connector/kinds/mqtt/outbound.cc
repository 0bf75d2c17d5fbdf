#include "broker/connector/kinds/mqtt/outbound.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::bridge {

using connector::Outgoing;

void Outbound::begin(Via via, mqtt::ProtocolVersion version, const client::ServerOffer& offer) {
  via_ = std::move(via);
  version_ = version;
  window_max_ =
      std::min({definition_.in_flight_max, offer.receive_maximum, client::kInFlightCeiling});
  packet_bytes_max_ = std::min<std::size_t>(
      offer.maximum_packet_size,
      definition_.packet_bytes_max == 0 ? SIZE_MAX : definition_.packet_bytes_max);
}

bool Outbound::send(client::Client& client, Instant now) {
  while (flights_.size() < window_) {
    if (client.output().size() >= kBatchBytes) {
      return true;
    }
    const Outgoing* message = port_.next();
    if (message == nullptr) {
      break;
    }
    publish(*message, client, now);
  }
  return false;
}

void Outbound::publish(const Outgoing& message, client::Client& client, Instant now) {
  const auto properties = via_.cross(message.publish.properties);
  if (!properties) {
    // A copy of the retained messages has those that came in too.
    if (!(message.publish.retain && definition_.copy_retained) &&
        !std::exchange(has_seen_ring_, true)) {
      port_.warn("bridges form a ring, so messages that have come round it are not sent on");
    }
    return port_.left_out(message);
  }
  mqtt::Publish packet = message.publish;
  packet.properties = *properties;
  packet.qos = mqtt::lower(message.needs_answer ? mqtt::Qos::kAtLeastOnce : mqtt::Qos::kAtMostOnce,
                           client.offer().maximum_qos);
  if (const std::size_t size = mqtt::encoded_size(packet, version_); size > packet_bytes_max_) {
    return port_.reject(message,
                        fmt::format("its packet has {} bytes, and the remote broker takes {}", size,
                                    packet_bytes_max_));
  }
  const auto id = client.publish({.topic = packet.topic,
                                  .payload = packet.payload,
                                  .properties = packet.properties,
                                  .message_expiry_interval = packet.message_expiry_interval,
                                  .qos = packet.qos,
                                  .retain = packet.retain && keeps_retain(client.offer())},
                                 now);
  CHECK(id.has_value());  // Window, output, size, QoS and RETAIN are within the client's limits.
  if (packet.qos == mqtt::Qos::kAtMostOnce) {
    return port_.delivered(message);
  }
  if (flights_.empty()) {
    waits_since_ = now;
  }
  flights_.push_back({*id, &message});
}

bool Outbound::keeps_retain(const client::ServerOffer& offer) {
  if (definition_.retain && !offer.retain_available && !std::exchange(has_dropped_retain_, true)) {
    port_.warn("the remote broker keeps no retained messages, so they go out without RETAIN");
  }
  return definition_.retain && offer.retain_available;
}

std::optional<End> Outbound::answered(mqtt::PacketId id, mqtt::ReasonCode code, Instant now) {
  const auto found = std::ranges::find(flights_, id, &Flight::id);
  CHECK(found != flights_.end());
  const Outgoing& message = *found->message;
  if (found == flights_.begin()) {
    waits_since_ = now;
  }
  flights_.erase(found);
  if (mqtt::is_error(code)) {
    return refused(message, code);
  }
  port_.delivered(message);
  window_ = std::min(window_ + 1, window_max_);
  return std::nullopt;
}

std::optional<End> Outbound::refused(const Outgoing& message, mqtt::ReasonCode code) {
  const outbound::Fault fault = fault_of("refuses a message", code);
  switch (port_.refused(message, {fault.text, cause_of(code) == Cause::kMessage})) {
    case connector::Sequel::kStop:
      return End{End::Kind::kFault, fault};
    case connector::Sequel::kAgain:
      window_ = 1;
      return flights_.empty() ? std::nullopt : std::optional(End{End::Kind::kInquiry, fault});
    case connector::Sequel::kSettled:
      break;
  }
  return std::nullopt;
}

bool Outbound::ended(Cause cause, const outbound::Fault& fault) {
  if (flights_.size() != 1 || cause == Cause::kOutage ||
      (cause == Cause::kSettings && definition_.tries_max == 0)) {
    return false;
  }
  const std::string why = "it ends every connection: " + fault.text;
  return port_.refused(*std::exchange(flights_, {}).front().message,
                       {why, cause == Cause::kMessage, kEndsMax}) != connector::Sequel::kStop;
}

Instant Outbound::deadline() const {
  return flights_.empty()
             ? kNever
             : add_saturating(waits_since_, std::chrono::seconds(definition_.timeout_seconds));
}

}  // namespace godwit::bridge
