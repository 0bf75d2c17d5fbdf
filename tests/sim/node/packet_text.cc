#include "tests/sim/node/packet_text.h"

#include <fmt/format.h>

#include "tests/sim/node/ledger.h"

namespace godwit::node_sim {
namespace {

// Formats the fields of a packet that are worth printing after its name.
struct Details {
  std::string operator()(const mqtt::Connect& packet) const {
    return packet.will ? fmt::format("will #{}", number_of(packet.will->payload)) : "";
  }
  std::string operator()(const mqtt::Connack& packet) const {
    return fmt::format("{}{}", mqtt::reason_code_name(packet.reason_code),
                       packet.session_present ? ", session present" : "");
  }
  std::string operator()(const mqtt::Publish& packet) const {
    return fmt::format("{} #{} qos {} id {}{}{}", packet.topic.text(), number_of(packet.payload),
                       static_cast<int>(packet.qos), packet.packet_id.value(),
                       packet.dup ? " dup" : "", packet.retain ? " retain" : "");
  }
  std::string operator()(const mqtt::PublishAck& packet) const {
    return fmt::format("{}{}", packet.packet_id.value(),
                       packet.reason_code == mqtt::ReasonCode::kSuccess
                           ? ""
                           : fmt::format(" {}", mqtt::reason_code_name(packet.reason_code)));
  }
  std::string operator()(const mqtt::Subscribe& packet) const { return filters(packet.requests); }
  std::string operator()(const mqtt::Unsubscribe& packet) const { return filters(packet.requests); }
  std::string operator()(const mqtt::Disconnect& packet) const {
    return std::string(mqtt::reason_code_name(packet.reason_code));
  }
  template <class Packet>
  std::string operator()(const Packet& /*packet*/) const {
    return {};
  }

  static std::string filters(mqtt::FilterRequests requests) {
    std::string all;
    for (mqtt::FilterRequest one; requests.next(one);) {
      all += fmt::format("{} ", one.filter.text());
    }
    return all;
  }
};

}  // namespace

std::vector<mqtt::Frame> frames_of(ByteView bytes) {
  std::vector<mqtt::Frame> frames;
  while (true) {
    const auto frame = mqtt::next_frame(bytes, mqtt::kPacketSizeCeiling);
    if (!frame || !frame->has_value()) {
      return frames;
    }
    frames.push_back(**frame);
    bytes = bytes.subspan((*frame)->bytes.size());
  }
}

std::vector<std::string> packet_texts(ByteView bytes, mqtt::ProtocolVersion version,
                                      mqtt::Sender sender) {
  std::vector<std::string> texts;
  for (const mqtt::Frame& frame : frames_of(bytes)) {
    const auto packet = mqtt::decode_packet(frame, {.version = version, .sender = sender});
    texts.push_back(fmt::format("{} {}", mqtt::packet_type_name(frame.type),
                                packet ? std::visit(Details(), *packet) : "that is none"));
  }
  return texts;
}

}  // namespace godwit::node_sim
