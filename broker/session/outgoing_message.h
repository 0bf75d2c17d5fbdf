// One session's copy of a message: waiting in its queue, or in flight to its client.
#pragma once

#include <cstddef>
#include <cstdint>

#include "broker/mqtt/message.h"
#include "broker/session/subscription_identifiers.h"

namespace godwit::session {

struct OutgoingMessage {
  // The reference may be empty for a message in flight that is not from a shared group.
  mqtt::MessageRef message;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;  // The lower of published and granted QoS.
  bool retain = false;                      // RETAIN as it is to be sent.
  // The session's number of the shared subscription that the message comes from; 0 means none.
  std::uint16_t share = 0;
  std::uint32_t publisher = 0;  // Hash of the publisher, for the shared group.
  // The message's packet id in the session of its stored group; kNoPacketId if it is not stored.
  mqtt::PacketId kept = mqtt::kNoPacketId;
  SubscriptionIdentifiers identifiers;

  // Returns the size as if no other session shared the message. `message` must not be empty.
  [[nodiscard]] std::size_t size_bytes() const {
    return message->size_bytes() + identifiers.view().size_bytes();
  }
};

}  // namespace godwit::session
