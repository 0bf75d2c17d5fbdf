// One receiver's copy of an already encoded 5.0 PUBLISH. The receiver's own properties
// (Subscription Identifiers, Topic Alias) come before the others. So the copy is a new head,
// followed by the unchanged rest of the packet: properties and payload.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "base/bytes.h"
#include "broker/mqtt/types/types.h"

namespace godwit::mqtt {

struct PublishTailoring {
  // Each identifier becomes one property (MQTT-3.3.4-3 to -5).
  std::span<const std::uint32_t> subscription_identifiers;
  std::uint16_t topic_alias = 0;   // 0: none.
  std::uint16_t prefix_bytes = 0;  // The copy lacks so much of the beginning of the topic.
  bool omit_topic = false;         // The receiver knows the topic by alias (section 3.3.2.3.4).

  [[nodiscard]] bool has_properties() const {
    return !subscription_identifiers.empty() || topic_alias != 0;
  }
  [[nodiscard]] bool empty() const {
    return subscription_identifiers.empty() && topic_alias == 0 && prefix_bytes == 0;
  }
};

class TailoredPublish {
 public:
  // `encoded` is borrowed. It must be a whole, well-formed 5.0 PUBLISH with a topic and no alias.
  TailoredPublish(ByteView encoded, const PublishTailoring& tailoring);

  // Returns the size of the whole copy in bytes.
  [[nodiscard]] std::size_t size() const;
  // Appends the head of the copy. `flags` is the low half of the first byte. `packet_id` must be
  // set if and only if the encoded packet has one.
  void append_head(std::uint8_t flags, PacketId packet_id, Bytes& out) const;
  // Returns the offset in `encoded` at which the unchanged rest begins.
  [[nodiscard]] std::size_t rest_offset() const { return rest_offset_; }

 private:
  ByteView encoded_;
  PublishTailoring tailoring_;
  ByteView topic_;
  std::size_t rest_offset_ = 0;
  std::size_t properties_size_ = 0;  // Size of the copy's properties.
  std::size_t head_size_ = 0;        // Size of the copy's head, without the fixed header.
};

}  // namespace godwit::mqtt
