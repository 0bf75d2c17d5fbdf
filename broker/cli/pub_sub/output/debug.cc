#include "broker/cli/pub_sub/output/debug.h"

#include <fmt/format.h>

#include <variant>

#include "base/encoding/plain_text.h"
#include "broker/client/settings.h"
#include "broker/mqtt/codec/decoder.h"

namespace godwit::cli {
namespace {

// Formats the details that follow the name of a packet in its line.
struct PacketDetails {
  std::string operator()(const mqtt::Connack& packet) const {
    return fmt::format(" ({})", static_cast<int>(packet.reason_code));
  }
  std::string operator()(const mqtt::Publish& packet) const {
    return fmt::format(" (d{:d}, q{}, r{:d}, m{}, '{}', ... ({} bytes))", packet.dup,
                       static_cast<int>(packet.qos), packet.retain, packet.packet_id.value(),
                       printable(packet.topic.text()), packet.payload.size());
  }
  std::string operator()(const mqtt::PublishAck& packet) const {
    return fmt::format(" (Mid: {}, RC:{})", packet.packet_id.value(),
                       static_cast<int>(packet.reason_code));
  }
  std::string operator()(const mqtt::Subscribe& packet) const {
    return fmt::format(" (Mid: {})", packet.packet_id.value());
  }
  std::string operator()(const mqtt::Suback& packet) const {
    std::string codes;
    for (const std::byte code : packet.reason_codes) {
      codes += fmt::format("{}{}", codes.empty() ? "" : ", ", std::to_integer<int>(code));
    }
    return fmt::format("\nSubscribed (mid: {}): {}", packet.packet_id.value(), codes);
  }
  template <class Packet>
  std::string operator()(const Packet&) const {
    return {};
  }
};

}  // namespace

std::string debug_line(std::string_view client_id, mqtt::ProtocolVersion version,
                       mqtt::Sender sender, ByteView packet) {
  const mqtt::DecodeContext context{
      .version = version, .sender = sender, .limits = client::ClientLimits{}.codec};
  std::string what = "a malformed packet";
  if (const auto frame = mqtt::next_frame(packet, mqtt::kPacketSizeCeiling); frame && *frame) {
    const auto decoded = mqtt::decode_packet(**frame, context);
    what = std::string(mqtt::packet_type_name((*frame)->type)) +
           (decoded ? std::visit(PacketDetails{}, *decoded) : " (malformed)");
  }
  return fmt::format("Client {} {} {}\n", client_id.empty() ? "(null)" : printable(client_id),
                     sender == mqtt::Sender::kClient ? "sending" : "received", what);
}

}  // namespace godwit::cli
