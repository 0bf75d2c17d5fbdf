#include "broker/front/delivery/publish_layouts.h"

#include "broker/mqtt/codec/packet_writer.h"
#include "broker/mqtt/codec/publish_parts.h"

namespace godwit::front {
namespace {

std::size_t layout_number(mqtt::ProtocolVersion version, mqtt::Qos qos) {
  return (mqtt::is_v5(version) ? 2U : 0U) + (qos != mqtt::Qos::kAtMostOnce ? 1U : 0U);
}

// Returns the offset of the packet id, which follows the fixed header, topic length and topic.
std::size_t packet_id_offset(ByteView packet, std::size_t topic_size) {
  std::size_t at = 1;
  while ((packet[at] & std::byte{0x80}) != std::byte{}) {
    ++at;
  }
  return at + 1 + 2 + topic_size;
}

unsigned low_half_of_first_byte(const DeliveryFlags& flags) {
  return (flags.dup ? 0x08U : 0U) | static_cast<unsigned>(flags.qos) << 1U |
         (flags.retain ? 0x01U : 0U);
}

}  // namespace

void PublishLayouts::begin(const mqtt::Publish& publish, std::size_t receivers, Instant received) {
  publish_ = &publish;
  received_ = received;
  share_ = receivers > 1 && publish.payload.size() >= kShareFrom;
  if (message_) {
    message_ = {};
  }
  for (Layout& layout : layouts_) {
    layout.ready = false;
    if (layout.shared) {
      layout.shared = {};
    }
  }
}

void PublishLayouts::begin(const mqtt::MessageRef& message, std::size_t receivers, Instant now) {
  of_message_ = mqtt::to_publish(*message, now);
  begin(of_message_, receivers, mqtt::arrival_of_rest(*message, now));
  message_ = message;
}

void PublishLayouts::seed(const mqtt::Frame& frame, mqtt::ProtocolVersion version) {
  Layout& layout = layouts_[layout_number(version, publish_->qos)];
  layout.ready = true;
  layout.bytes = frame.bytes;
  layout.packet_id_offset = packet_id_offset(frame.bytes, publish_->topic.text().size());
}

PublishLayouts::Layout& PublishLayouts::layout(mqtt::ProtocolVersion version, mqtt::Qos qos) {
  Layout& layout = layouts_[layout_number(version, qos)];
  if (!layout.ready) {
    encode(layout, version, qos);
  }
  return layout;
}

// Runs once for all receivers. It is separate so that per-receiver code has no packet on its stack.
[[gnu::noinline]] void PublishLayouts::encode(Layout& layout, mqtt::ProtocolVersion version,
                                              mqtt::Qos qos) {
  layout.ready = true;
  mqtt::Publish packet = *publish_;
  packet.qos = qos;
  // This packet id is a placeholder; each copy gets its own id.
  packet.packet_id = mqtt::PacketId(qos == mqtt::Qos::kAtMostOnce ? 0 : 1);
  packet.dup = false;
  packet.topic_alias = 0;
  layout.encoded.clear();
  mqtt::encode(packet, version, layout.encoded);
  layout.bytes = layout.encoded;
  layout.packet_id_offset = packet_id_offset(layout.bytes, packet.topic.text().size());
}

mqtt::Frame PublishLayouts::frame(mqtt::ProtocolVersion version, mqtt::Qos qos) {
  const Layout& its = layout(version, qos);
  return {mqtt::PacketType::kPublish, static_cast<std::uint8_t>(static_cast<unsigned>(qos) << 1U),
          its.bytes.subspan(its.packet_id_offset - publish_->topic.text().size() - 2), its.bytes};
}

std::size_t PublishLayouts::size(mqtt::ProtocolVersion version, mqtt::Qos qos,
                                 const mqtt::PublishTailoring& tailoring) {
  const Layout& its = layout(version, qos);
  if (tailoring.empty()) {
    return its.bytes.size();
  }
  return tailoring.has_properties() && mqtt::is_v5(version)
             ? tailored_size(its, tailoring)
             : mqtt::packet_size(remaining_without(its, tailoring.prefix_bytes));
}

std::size_t PublishLayouts::tailored_size(const Layout& layout,
                                          const mqtt::PublishTailoring& tailoring) {
  return mqtt::TailoredPublish(layout.bytes, tailoring).size();
}

std::size_t PublishLayouts::remaining_without(const Layout& layout,
                                              std::size_t prefix_bytes) const {
  return 2 + publish_->topic.text().size() - prefix_bytes + layout.bytes.size() -
         layout.packet_id_offset;
}

void PublishLayouts::send(Wire& wire, Connection& to, const DeliveryFlags& flags) {
  Layout& layout = this->layout(to.version, flags.qos);
  if (!flags.tailoring.empty()) {
    if (flags.tailoring.has_properties() && mqtt::is_v5(to.version)) {
      send_tailored(wire, to, flags, layout);
    } else {
      send_without_prefix(wire, to, flags, layout);
    }
    return;
  }
  const bool has_id = flags.qos != mqtt::Qos::kAtMostOnce;
  const auto patch = [&](std::byte* packet) {
    packet[0] = std::byte(static_cast<unsigned>(mqtt::PacketType::kPublish) << 4U |
                          low_half_of_first_byte(flags));
    if (!has_id) {
      return;
    }
    packet[layout.packet_id_offset] = std::byte(flags.packet_id.value() >> 8U);
    packet[layout.packet_id_offset + 1] = std::byte(flags.packet_id.value() & 0xFFU);
  };
  if (!share_ && layout.bytes.size() <= WriteBuffer::kContiguousMax) {
    patch(wire.append(to, layout.bytes));
    return;
  }
  // The packet is long: its head is patched in a separate buffer, and the rest follows unchanged.
  const std::size_t head_size = layout.packet_id_offset + (has_id ? 2 : 0);
  head_.assign(layout.bytes.begin(), layout.bytes.begin() + static_cast<std::ptrdiff_t>(head_size));
  patch(head_.data());
  wire.append(to, head_);
  send_rest(wire, to, layout, head_size);
}

// The copy begins so far into the layout that its own start fits before the rest of the topic.
[[gnu::noinline, gnu::flatten]] void PublishLayouts::send_without_prefix(Wire& wire, Connection& to,
                                                                         const DeliveryFlags& flags,
                                                                         Layout& layout) {
  const std::size_t remaining = remaining_without(layout, flags.tailoring.prefix_bytes);
  const std::size_t skipped = layout.bytes.size() - mqtt::packet_size(remaining);
  const std::size_t topic_size = publish_->topic.text().size() - flags.tailoring.prefix_bytes;
  const bool has_id = flags.qos != mqtt::Qos::kAtMostOnce;
  const auto patch = [&](std::byte* packet) {
    std::byte* const topic =
        mqtt::write_publish_start(packet, low_half_of_first_byte(flags), remaining, topic_size);
    if (has_id) {
      topic[topic_size] = std::byte(flags.packet_id.value() >> 8U);
      topic[topic_size + 1] = std::byte(flags.packet_id.value() & 0xFFU);
    }
  };
  if (layout.bytes.size() <= WriteBuffer::kContiguousMax) {
    patch(wire.append(to, layout.bytes.subspan(skipped)));
    return;
  }
  const std::size_t head_end = layout.packet_id_offset + (has_id ? 2 : 0);
  const ByteView head = layout.bytes.subspan(skipped, head_end - skipped);
  head_.assign(head.begin(), head.end());
  patch(head_.data());
  wire.append(to, head_);
  send_rest(wire, to, layout, head_end);
}

[[gnu::noinline]] void PublishLayouts::send_tailored(Wire& wire, Connection& to,
                                                     const DeliveryFlags& flags, Layout& layout) {
  const mqtt::TailoredPublish tailored(layout.bytes, flags.tailoring);
  head_.clear();
  tailored.append_head(static_cast<std::uint8_t>(low_half_of_first_byte(flags)), flags.packet_id,
                       head_);
  wire.append(to, head_);
  send_rest(wire, to, layout, tailored.rest_offset());
}

[[gnu::noinline]] void PublishLayouts::send_rest(Wire& wire, Connection& to, Layout& layout,
                                                 std::size_t offset) const {
  if (offset == layout.bytes.size()) {
    return;
  }
  if (!share_) {
    wire.append(to, layout.bytes.subspan(offset));
    return;
  }
  if (!layout.shared) {
    layout.shared = SharedBytes(layout.bytes);
  }
  wire.append_shared(to, layout.shared, offset);
}

const mqtt::MessageRef& PublishLayouts::message() {
  if (!message_) {
    message_ = mqtt::MessageRef::make(*publish_, received_);
  }
  return message_;
}

}  // namespace godwit::front
