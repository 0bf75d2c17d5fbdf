// The QoS 1 and 2 messages that are on their way to one client and not yet acknowledged, with
// their packet identifiers (sections 4.3, 4.4 and 4.9).
//
// The window is a table indexed by packet id. It assigns the ids itself, and picks ids whose slot
// is free. It needs no hashing, and allocates only when it grows.
//
// A message in the window never expires and is never dropped. On a new connection it is resent, in
// the original order and with its original id (MQTT-4.4.0-1, E-070).
#pragma once

#include <cstdint>
#include <optional>

#include "base/containers/thin_vector.h"
#include "broker/mqtt/types/types.h"
#include "broker/session/outgoing_message.h"

namespace godwit::session {

enum class SendState : std::uint8_t { kFree, kAwaitPuback, kAwaitPubrec, kAwaitPubcomp };

struct InFlight {
  mqtt::MessageRef message;  // Empty for a clean session, which never resends.
  std::uint64_t order = 0;   // Resend order; set at the first send and again at PUBREC.
  mqtt::PacketId packet_id;
  SendState state = SendState::kFree;
  bool uses_quota = false;  // Counts against the receiver's Receive Maximum on this connection.
  bool retain = false;      // RETAIN as it was first sent.
  std::uint16_t share = 0;  // See OutgoingMessage, also for `publisher`.
  std::uint32_t publisher = 0;
  mqtt::PacketId kept = mqtt::kNoPacketId;  // See OutgoingMessage.
  SubscriptionIdentifiers identifiers;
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
  // Starts a connection that allows at most `limit` unacknowledged messages. Messages left from
  // earlier connections must be resent; next_resend returns them (E-051).
  void begin_connection(std::uint16_t limit);

  // Returns whether one more message fits and nothing waits to be resent. Ids may run out before
  // the quota does: an exchange that lacks only its PUBCOMP uses no quota on later connections
  // (E-052).
  [[nodiscard]] bool has_room() const {
    return used_ < limit_ && count_ < kPacketIdsMax && resend_.empty();
  }

  // Puts a message in flight and returns its packet id. Requires has_room() and QoS 1 or 2.
  mqtt::PacketId add(OutgoingMessage outgoing);

  [[nodiscard]] bool has_resend() const { return !resend_.empty(); }
  // Returns the next message or PUBREL to resend; null if there is none, or no quota for it.
  [[nodiscard]] const InFlight* next_resend();

  AckOutcome puback(mqtt::PacketId id);
  AckOutcome pubrec(mqtt::PacketId id, bool error);
  AckOutcome pubcomp(mqtt::PacketId id);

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
  // Returns the total size of the messages that are stored for resending.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  static constexpr std::uint16_t kPacketIdsMax = 65'535;

  [[nodiscard]] InFlight* find(mqtt::PacketId id);
  void release_message(InFlight& entry);
  void finish(InFlight& entry);
  void grow();

  ThinVector<InFlight> table_;         // The size is a power of two; id i is at i modulo the size.
  ThinVector<mqtt::PacketId> resend_;  // Ids to resend, newest first; taken from the back.
  std::uint64_t next_order_ = 0;       // 32 bits would wrap within a day of a busy session.
  std::size_t bytes_ = 0;
  std::uint16_t last_id_ = 0;
  std::uint16_t limit_ = 0;
  std::uint16_t used_ = 0;
  std::uint16_t count_ = 0;
};

}  // namespace godwit::session
