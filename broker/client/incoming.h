// Handles one packet from the server, and appends one to the output. Private to the room.
#pragma once

#include <optional>
#include <string_view>

#include "base/check.h"
#include "broker/client/client.h"
#include "broker/mqtt/codec/encoder.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::client {

template <class Packet>
void Client::send(const Packet& packet, Instant now) {
  const std::size_t before = output_.size();
  mqtt::encode(packet, version_, output_);
  show_sent(before);
  if (auto* online = std::get_if<Online>(&state_)) {
    online->last_packet = now;
  }
}

// Each packet type has an overload. An event handler may end the connection, so the code checks the
// state after calling a handler.
struct Client::Incoming {
  Client& client;
  Instant now;
  ClientEvents& events;

  void operator()(const mqtt::Connack& packet) const;
  void operator()(const mqtt::Publish& packet) const;
  void operator()(const mqtt::PublishAck& packet) const;
  void operator()(const mqtt::Suback& packet) const;
  void operator()(const mqtt::Unsuback& packet) const;
  void operator()(const mqtt::Pingresp& packet) const;
  void operator()(const mqtt::Disconnect& packet) const;
  void operator()(const mqtt::Auth& packet) const;
  // The decoder gives a client no other packet types.
  template <class Packet>
  void operator()(const Packet&) const {
    CHECK(false);
  }

  // Ends the connection because the server has violated the protocol.
  void refuse(mqtt::ReasonCode reason, std::string_view what) const;
  void acknowledge(mqtt::PacketType type, mqtt::PacketId id,
                   mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess) const;
  void receive_at_least_once(const mqtt::Publish& packet) const;
  void receive_exactly_once(const mqtt::Publish& packet) const;
  void released(mqtt::PacketId id) const;
  void settle(AckOutcome outcome, const mqtt::PublishAck& packet) const;
  // Removes and returns the request that this reply answers. Ends the connection if there is none.
  [[nodiscard]] std::optional<Request> answered(mqtt::PacketType type, mqtt::PacketId id) const;

  [[nodiscard]] bool begin(const mqtt::Connack& packet) const;
  [[nodiscard]] bool agree_on_session(bool session_present) const;
  void resend() const;
};

}  // namespace godwit::client
