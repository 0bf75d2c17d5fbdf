#include "tests/sim/cluster/clients/packet_text.h"

#include <fmt/format.h>

#include "tests/sim/cluster/judge/history.h"

namespace godwit::cluster_sim {
namespace {

// Formats the fields of a packet that are worth printing after its name.
struct Details {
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
      all += fmt::format("{} qos {} ", one.filter.text(), static_cast<int>(one.options.qos));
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

std::string packet_text(const mqtt::Frame& frame, const mqtt::DecodeContext& context) {
  const auto packet = mqtt::decode_packet(frame, context);
  return fmt::format("{} {}", mqtt::packet_type_name(frame.type),
                     packet ? std::visit(Details(), *packet) : "that is none");
}

}  // namespace godwit::cluster_sim
