// Defines the events that a client reports to its owner.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::client {

struct Connected {
  bool session_present = false;
  mqtt::PropertiesView properties;  // CONNACK properties; Client::offer() has their limits.
};

struct Refusal {
  mqtt::ReasonCode reason{};
  std::string_view text;              // The server's Reason String, or empty.
  std::string_view server_reference;  // Another server to use (0x9C, 0x9D), or empty.
};

enum class EndedBy : std::uint8_t {
  kServer,       // The server sent DISCONNECT.
  kNetwork,      // The network connection ended without DISCONNECT.
  kBadPacket,    // The server broke the protocol, and we ended the connection.
  kUnanswering,  // No CONNACK or PINGRESP in time.
};

struct Ending {
  EndedBy by = EndedBy::kNetwork;
  mqtt::ReasonCode reason = mqtt::ReasonCode::kUnspecifiedError;
  std::string_view text;              // The server's Reason String, or what is wrong; or empty.
  std::string_view server_reference;  // As in Refusal.
};

// Every view is valid only during the call. A handler may call the client's requests (publish,
// subscribe, unsubscribe, acknowledge, disconnect), but no other function of the client.
class ClientEvents {
 public:
  virtual ~ClientEvents() = default;

  virtual void connected(const Connected& connected) = 0;
  // Reports a CONNACK with a failure code. The connection is over.
  virtual void refused(const Refusal& refusal) = 0;
  // Delivers a message: exactly once at QoS 2, at least once at QoS 1. Its acknowledgement is
  // already in the output, ahead of anything that the handler sends, unless the client
  // acknowledges late.
  virtual void message(const mqtt::Publish& message) = 0;
  // Reports that a QoS 1 or 2 message is finished. The server accepted it if `reason` is not an
  // error. If the server's limits forbid resending a message of an earlier connection, this event
  // may come before `connected`.
  virtual void published(mqtt::PacketId id, mqtt::ReasonCode reason) = 0;
  // Reports that a QoS 1 or 2 message is dropped without a reply, because the server no longer has
  // its session. The message may have reached the server. The event comes before `connected`.
  virtual void discarded(mqtt::PacketId id) = 0;
  // Reports the Reason String of a SUBACK, before `subscribed`.
  virtual void explained(std::string_view /*reason*/) {}
  // Reports a SUBACK with one code per filter, in request order. In 3.1.1 a failure is 0x80.
  virtual void subscribed(mqtt::PacketId id, ByteView reason_codes) = 0;
  // Reports an UNSUBACK. In 3.1.1 it has no codes.
  virtual void unsubscribed(mqtt::PacketId id, ByteView reason_codes) = 0;
  // Reports that the connection has ended, unless Client::disconnect ended it. Pending requests get
  // no reply.
  virtual void disconnected(const Ending& ending) = 0;
};

}  // namespace godwit::client
