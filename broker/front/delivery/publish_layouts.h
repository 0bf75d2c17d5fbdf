// PublishLayouts encodes one PUBLISH for many receivers, once for each layout that they need.
//
// Four layouts exist: 3.x or 5.0, with or without a packet id. Copies of one layout differ only in
// the first byte (DUP, QoS, RETAIN) and the two bytes of the packet id, so these bytes are patched
// in each copy. The incoming packet often is one of the layouts already, and is then used in place.
// A receiver with properties of its own gets its own head in front of the layout's properties and
// payload.
//
// Thread: the front's; one object, reused for every publish. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <optional>

#include "broker/front/delivery/wire.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/codec/encode/tailored_publish.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/mqtt/frame.h"
#include "broker/mqtt/message.h"

namespace godwit::front {

// The fields of a PUBLISH that differ from receiver to receiver.
struct DeliveryFlags {
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool retain = false;
  bool dup = false;
  mqtt::PacketId packet_id = mqtt::kNoPacketId;  // Set exactly if qos is not 0.
  mqtt::PublishTailoring tailoring;              // Its properties are for 5.0 only.
};

class PublishLayouts {
 public:
  // Payloads of at least this size are linked into write buffers by reference if several receivers
  // match. The value must not be lower: head and payload take one write buffer chunk each, so the
  // limit on a write buffer's bytes would no longer bound its memory.
  static constexpr std::size_t kShareFrom = ChunkSlab::kChunkBytes;

  // Starts a new publish, which is borrowed until the next `begin`. `receivers` is the approximate
  // number of receivers. `received` is the arrival time, for copies that must wait.
  void begin(const mqtt::Publish& publish, std::size_t receivers, Instant received);
  // Starts with a message that has waited. If it must wait again, `message()` makes no new copy.
  void begin(const mqtt::MessageRef& message, std::size_t receivers, Instant now);
  // Uses the incoming packet as a layout. The packet must have a topic and no Topic Alias.
  void seed(const mqtt::Frame& frame, mqtt::ProtocolVersion version);

  [[nodiscard]] const mqtt::Publish& publish() const { return *publish_; }
  [[nodiscard]] Instant received() const { return received_; }
  // Returns the packet from which the copies for such receivers are made.
  [[nodiscard]] mqtt::Frame frame(mqtt::ProtocolVersion version, mqtt::Qos qos);
  // Returns the size of the packet that `send` would append.
  [[nodiscard]] std::size_t size(mqtt::ProtocolVersion version, mqtt::Qos qos,
                                 const mqtt::PublishTailoring& tailoring);
  void send(Wire& wire, Connection& to, const DeliveryFlags& flags);
  // Returns a copy of the message for receivers that must wait. The first call makes the copy.
  [[nodiscard]] const mqtt::MessageRef& message();

 private:
  struct Layout {
    bool ready = false;
    ByteView bytes;
    std::size_t packet_id_offset = 0;  // Also where properties begin if there is no packet id.
    Bytes encoded;                     // Storage of `bytes`, unless the incoming packet is used.
    SharedBytes shared;
  };

  Layout& layout(mqtt::ProtocolVersion version, mqtt::Qos qos);
  void encode(Layout& layout, mqtt::ProtocolVersion version, mqtt::Qos qos);
  [[nodiscard, gnu::noinline]] static std::size_t tailored_size(
      const Layout& layout, const mqtt::PublishTailoring& tailoring);
  // Returns the Remaining Length of the packet without so many bytes of its topic.
  [[nodiscard]] std::size_t remaining_without(const Layout& layout, std::size_t prefix_bytes) const;
  void send_without_prefix(Wire& wire, Connection& to, const DeliveryFlags& flags, Layout& layout);
  void send_tailored(Wire& wire, Connection& to, const DeliveryFlags& flags, Layout& layout);
  // Appends what follows the head of a long packet.
  void send_rest(Wire& wire, Connection& to, Layout& layout, std::size_t offset) const;

  const mqtt::Publish* publish_ = nullptr;
  mqtt::Publish of_message_;  // Target of `publish_` if `begin` was given a message.
  Instant received_{};
  bool share_ = false;
  mqtt::MessageRef message_;
  std::array<Layout, 4> layouts_;
  Bytes head_;  // Scratch buffer of `send`.
};

}  // namespace godwit::front
