// The QoS 1 and 2 messages that are on their way to one client and not yet acknowledged, with
// their packet identifiers (sections 4.3, 4.4 and 4.9).
//
// The window is a table indexed by packet id. It assigns the ids itself, and picks ids whose slot
// is free. It needs no hashing, and allocates only when it grows.
//
// The window belongs to a session that ends with its connection, so it resends nothing. A session
// in a shard has its window there (broker/shard/delivery/session_delivery.h).
#pragma once

#include <cstdint>

#include "base/containers/thin_vector.h"
#include "broker/mqtt/types/types.h"
#include "broker/session/outgoing_message.h"

namespace godwit::session {

enum class SendState : std::uint8_t { kFree, kAwaitPuback, kAwaitPubrec, kAwaitPubcomp };

struct InFlight {
  mqtt::MessageRef message;  // Empty unless the message may return to a shared group.
  mqtt::PacketId packet_id;
  SendState state = SendState::kFree;
  std::uint16_t share = 0;  // See OutgoingMessage, also for `kept` and `publisher`.
  mqtt::PacketId kept = mqtt::kNoPacketId;
  std::uint32_t publisher = 0;

  [[nodiscard]] bool can_return() const { return share != 0 && state == SendState::kAwaitPuback; }
  [[nodiscard]] OutgoingMessage outgoing() const {
    return {.message = message,
            .share = share,
            .publisher = publisher,
            .kept = kept,
            .identifiers = {}};
  }
};

// The result of processing an acknowledgement.
enum class AckOutcome : std::uint8_t {
  kFinished,     // The exchange is over; its id is free.
  kSendPubrel,   // PUBREC accepted, perhaps a repeat: send PUBREL (MQTT-4.3.3-4, E-069).
  kUnknown,      // No such id in flight.
  kWrongPacket,  // PUBACK for QoS 2 or PUBREC for QoS 1: a protocol error (E-069).
};

class SendWindow {
 public:
  // Sets how many messages may be unacknowledged.
  void set_limit(std::uint16_t limit) { limit_ = limit; }
  [[nodiscard]] bool has_room() const { return count_ < limit_; }

  // Puts a message in flight and returns its packet id. Requires has_room() and QoS 1 or 2.
  mqtt::PacketId add(const OutgoingMessage& outgoing);

  AckOutcome puback(mqtt::PacketId id);
  AckOutcome pubrec(mqtt::PacketId id, bool error);
  AckOutcome pubcomp(mqtt::PacketId id);

  // Returns null for an id that is not in flight.
  [[nodiscard]] InFlight* find(mqtt::PacketId id);

  // The origin of a message in flight.
  struct Origin {
    std::uint16_t share = 0;  // Shared subscription number; 0 if none, or if the id is unknown.
    mqtt::PacketId kept = mqtt::kNoPacketId;
  };
  [[nodiscard]] Origin origin_of(mqtt::PacketId id) const;
  // Visits each unacknowledged entry, in no particular order.
  template <class Visit>
  void for_each(Visit visit) const {
    for (const InFlight& entry : table_) {
      if (entry.state != SendState::kFree) {
        visit(entry);
      }
    }
  }

  // Returns the maximum number of unacknowledged messages on this connection.
  [[nodiscard]] std::uint16_t limit() const { return limit_; }
  [[nodiscard]] std::size_t size() const { return count_; }
  // Returns the total size of the messages that the window holds.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  void release_message(InFlight& entry);
  void finish(InFlight& entry);
  void grow();

  ThinVector<InFlight> table_;  // The size is a power of two; id i is at i modulo the size.
  std::size_t bytes_ = 0;
  std::uint16_t last_id_ = 0;
  std::uint16_t limit_ = 0;
  std::uint16_t count_ = 0;
};

}  // namespace godwit::session
