#include "broker/connector/kinds/mqtt/outbound.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::bridge {

using connector::Outgoing;

void Outbound::begin(Via via, mqtt::ProtocolVersion version, const client::ServerOffer& offer) {
  CHECK(flights_.empty());
  via_ = std::move(via);
  version_ = version;
  window_ = 1;
  window_max_ =
      std::min({definition_.in_flight_max, offer.receive_maximum, client::kInFlightCeiling});
  packet_bytes_max_ = std::min<std::size_t>(
      offer.maximum_packet_size,
      definition_.packet_bytes_max == 0 ? SIZE_MAX : definition_.packet_bytes_max);
  waits_since_ = port_.now();
}

bool Outbound::send(client::Client& client, Instant now) {
  while (flights_.size() < window_) {
    if (client.output().size() >= kBatchBytes) {
      return true;
    }
    const Outgoing* message = take();
    if (message == nullptr) {
      break;
    }
    publish(*message, client, now);
  }
  return false;
}

const Outgoing* Outbound::take() {
  if (set_aside_.empty()) {
    phase_ = Phase::kFlowing;
  }
  if (phase_ != Phase::kJudging) {
    return port_.next();
  }
  const Outgoing* first = set_aside_.front();
  set_aside_.pop_front();
  return first;
}

void Outbound::publish(const Outgoing& message, client::Client& client, Instant now) {
  const auto properties = via_.cross(message.publish.properties);
  if (!properties) {
    if (!std::exchange(has_seen_ring_, true)) {
      port_.warn("bridges form a ring, so messages that have come round it are not sent on");
    }
    return port_.delivered(message);
  }
  mqtt::Publish packet = message.publish;
  packet.properties = *properties;
  packet.qos = message.sequence == 0 ? mqtt::Qos::kAtMostOnce : mqtt::Qos::kAtLeastOnce;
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

std::optional<outbound::Fault> Outbound::answered(mqtt::PacketId id, mqtt::ReasonCode code,
                                                  Instant now) {
  const auto found = std::ranges::find(flights_, id, &Flight::id);
  CHECK(found != flights_.end());
  const Outgoing& message = *found->message;
  if (found == flights_.begin()) {
    waits_since_ = now;
  }
  flights_.erase(found);
  if (cause_of(code) == Cause::kMessage) {
    port_.reject(message, fault_of("refuses it", code).text);
  } else if (mqtt::is_error(code)) {
    return fault_of(
        fmt::format("refuses a message to {}", message.publish.topic.text().substr(0, 200)), code);
  } else if (phase_ == Phase::kSeeking) {
    set_aside_.push_back(&message);  // It goes again, so that no older message comes last.
    phase_ = Phase::kJudging;
  } else {
    port_.delivered(message);
  }
  if (phase_ == Phase::kFlowing) {
    window_ = std::min(window_ + 1, window_max_);
  }
  return std::nullopt;
}

bool Outbound::ended(Cause cause, outbound::Fault& fault) {
  if (flights_.size() != 1 || cause == Cause::kOutage || cause == Cause::kSettings) {
    return false;
  }
  const Outgoing& message = *flights_.front().message;
  flights_.clear();
  const bool is_often = port_.suspect(message) >= kEndsMax;
  if (is_often && (phase_ == Phase::kJudging || cause == Cause::kMessage)) {
    port_.reject(message, "it ends every connection: " + fault.text);
    return true;
  }
  if (phase_ == Phase::kJudging) {
    set_aside_.push_front(&message);
    return true;
  }
  if (phase_ == Phase::kFlowing) {
    if (!is_often) {
      return false;
    }
    phase_ = Phase::kSeeking;
    port_.warn(fmt::format("three connections have ended at the message {} to {}", message.id,
                           message.publish.topic.text()));
  }
  set_aside_.push_back(&message);
  if (set_aside_.size() < kSetAsideMax) {
    return true;
  }
  fault = {"every message ends the connection, so all of them wait: " + fault.text, true};
  return false;
}

Instant Outbound::deadline() const {
  if (flights_.empty() && phase_ != Phase::kSeeking) {
    return kNever;
  }
  return add_saturating(waits_since_, std::chrono::seconds(definition_.timeout_seconds));
}

outbound::Fault Outbound::overdue() const {
  if (flights_.empty()) {
    return {"every message ends the connection, so all of them wait"};
  }
  return {fmt::format("the remote broker is silent: no PUBACK within {} s",
                      definition_.timeout_seconds)};
}

}  // namespace godwit::bridge
