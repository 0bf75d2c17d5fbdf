// Holds our outgoing QoS 1 and 2 messages in flight, with their packet identifiers (MQTT 5.0,
// sections 4.3, 4.4 and 4.9). Private to the room.
//
// The table is indexed by the packet id, and the caller chooses ids whose slot is free. Slots keep
// their buffers, so that a steady stream of small messages allocates nothing.
//
// Messages still in flight when a connection ends are resent on the next connection, in the same
// order and with the same ids (MQTT-4.4.0-1, MQTT-4.6.0-1).
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/bytes.h"
#include "broker/mqtt/types/types.h"

namespace godwit::client {

// At most half of all packet ids are in flight, so a free id is found quickly and ids remain for
// SUBSCRIBE and UNSUBSCRIBE.
inline constexpr std::uint16_t kInFlightCeiling = 32'767;

enum class SendState : std::uint8_t { kFree, kAwaitPuback, kAwaitPubrec, kAwaitPubcomp };

struct InFlight {
  Bytes packet;             // Copy for a resend. Empty after PUBREC, or if no resend is possible.
  std::uint64_t order = 0;  // Rises with each first send and each PUBREC.
  mqtt::PacketId packet_id;
  SendState state = SendState::kFree;
  bool uses_quota = false;  // Counts against the server's Receive Maximum on this connection.
};

// Describes the effect of an acknowledgement.
enum class AckOutcome : std::uint8_t {
  kFinished,     // The exchange is over; its id is free.
  kSendPubrel,   // A PUBREC arrived, perhaps again: send PUBREL (MQTT-4.3.3-4).
  kUnknown,      // No such id in flight.
  kWrongPacket,  // PUBACK for QoS 2, PUBREC for QoS 1, PUBCOMP before PUBREC: a protocol error.
};

class SendWindow {
 public:
  // Begins a connection that allows at most `limit` messages in flight. Messages from earlier
  // connections wait to be resent; get them with next_resend.
  void begin_connection(std::uint16_t limit);

  // Says whether one more message fits and no older message waits to be resent.
  [[nodiscard]] bool has_room() const {
    return used_ < limit_ && count_ < kInFlightCeiling && resend_.empty();
  }
  // Says whether a new message can have this id; 0 is never free. Requires has_room().
  [[nodiscard]] bool is_free(mqtt::PacketId id) const;
  // Makes sure that some id is free. Requires has_room().
  void make_room();
  // Puts a message in flight under a free id. `packet` is copied for a resend; it is empty if the
  // session ends with the connection.
  void add(mqtt::PacketId id, mqtt::Qos qos, ByteView packet);

  // Returns the next entry to resend, or null if there is none or no quota is left. The caller
  // sends its `packet` if it awaits PUBACK or PUBREC, and PUBREL otherwise.
  [[nodiscard]] const InFlight* next_resend();

  AckOutcome puback(mqtt::PacketId id);
  AckOutcome pubrec(mqtt::PacketId id, bool is_last);
  AckOutcome pubcomp(mqtt::PacketId id);
  // Removes a message that cannot be resent.
  void drop(mqtt::PacketId id);
  // Empties the window and returns the ids that were in it, oldest first.
  std::vector<mqtt::PacketId> discard_all();

  [[nodiscard]] bool contains(mqtt::PacketId id) const { return find(id) != nullptr; }
  [[nodiscard]] std::size_t size() const { return count_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }  // Bytes kept for resending.

 private:
  [[nodiscard]] const InFlight* find(mqtt::PacketId id) const;
  [[nodiscard]] InFlight* find(mqtt::PacketId id);
  [[nodiscard]] std::vector<mqtt::PacketId> newest_first() const;
  void release_packet(InFlight& entry);
  void finish(InFlight& entry);
  void grow();

  std::vector<InFlight> table_;         // Size is a power of two; id i is at index i % size.
  std::vector<mqtt::PacketId> resend_;  // Newest first: taken from the back.
  std::uint64_t next_order_ = 0;
  std::size_t bytes_ = 0;
  std::size_t used_ = 0;
  std::size_t count_ = 0;
  std::uint16_t limit_ = 0;
};

}  // namespace godwit::client
