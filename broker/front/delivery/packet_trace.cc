#include "broker/front/delivery/packet_trace.h"

#include <string>
#include <variant>

#include "broker/mqtt/codec/decoder.h"

namespace godwit::front {
namespace {

// The connection's own limits decide whether a packet is refused; a trace shows it anyway.
constexpr mqtt::CodecLimits kTraceLimits{.maximum_packet_size = mqtt::kPacketSizeCeiling,
                                         .topic_levels_max = UINT16_MAX,
                                         .user_properties_max = UINT16_MAX};
constexpr std::size_t kTracedFiltersMax = 5;

std::string traced_number(std::string_view name, std::uint64_t number) {
  return ' ' + std::string(name) + '=' + std::to_string(number);
}

std::string traced_name(std::string_view name, std::string_view text) {
  return ' ' + std::string(name) + '=' +
         session::Traces::shortened(mqtt::TopicName::from_checked(text));
}

std::string traced_reason(mqtt::ReasonCode reason) {
  return traced_name("reason", mqtt::reason_code_name(reason));
}

std::string traced_filters(mqtt::FilterRequests requests, bool with_qos) {
  std::string text;
  mqtt::FilterRequest request;
  for (std::size_t count = 0; requests.next(request); ++count) {
    if (count == kTracedFiltersMax) {
      return text + " ...";
    }
    text += traced_name("filter", request.filter.text());
    text += with_qos ? traced_number("qos", static_cast<unsigned>(request.options.qos)) : "";
  }
  return text;
}

// Returns the words that follow the name of a packet.
struct PacketWords {
  std::string operator()(const mqtt::Connect& packet) const {
    return traced_number("level", static_cast<unsigned>(packet.version)) +
           (packet.user_name ? traced_name("user", *packet.user_name) : "") +
           traced_number("keep_alive", packet.keep_alive_seconds) +
           (packet.clean_start ? " clean_start" : "") +
           (packet.will ? traced_name("will", packet.will->topic.text()) : "");
  }
  std::string operator()(const mqtt::Connack& packet) const {
    return traced_reason(packet.reason_code) + (packet.session_present ? " session_present" : "");
  }
  std::string operator()(const mqtt::Publish& packet) const {
    const bool has_id = packet.qos != mqtt::Qos::kAtMostOnce;
    return traced_number("qos", static_cast<unsigned>(packet.qos)) +
           (has_id ? traced_number("id", packet.packet_id.value()) : "") +
           traced_number("bytes", packet.payload.size()) + (packet.retain ? " retain" : "") +
           (packet.dup ? " dup" : "") + traced_name("topic", packet.topic.text());
  }
  std::string operator()(const mqtt::PublishAck& packet) const {
    return traced_number("id", packet.packet_id.value()) +
           (mqtt::is_error(packet.reason_code) ? traced_reason(packet.reason_code) : "");
  }
  std::string operator()(const mqtt::Subscribe& packet) const {
    return traced_number("id", packet.packet_id.value()) + traced_filters(packet.requests, true);
  }
  std::string operator()(const mqtt::Unsubscribe& packet) const {
    return traced_number("id", packet.packet_id.value()) + traced_filters(packet.requests, false);
  }
  std::string operator()(const mqtt::Suback& packet) const {
    std::string text = traced_number("id", packet.packet_id.value());
    for (const std::byte code :
         packet.reason_codes.first(std::min(packet.reason_codes.size(), kTracedFiltersMax))) {
      const auto reason = static_cast<mqtt::ReasonCode>(code);
      text += mqtt::is_error(reason) ? traced_reason(reason)
                                     : traced_number("qos", std::to_integer<unsigned>(code));
    }
    return text;
  }
  std::string operator()(const mqtt::Unsuback& packet) const {
    return traced_number("id", packet.packet_id.value());
  }
  std::string operator()(const mqtt::Disconnect& packet) const {
    return traced_reason(packet.reason_code);
  }
  template <class Packet>
  std::string operator()(const Packet& /*packet*/) const {
    return {};
  }
};

void trace_frame(const session::Traces& traces, const Connection& connection,
                 const mqtt::Frame& frame, mqtt::Sender sender) {
  auto packet = mqtt::decode_packet(frame, {connection.version, sender, kTraceLimits});
  session::Traces::About about{client_id_of(connection), connection.address};
  if (auto* publish = packet ? std::get_if<mqtt::Publish>(&*packet) : nullptr) {
    if (publish->topic.empty() && connection.aliases != nullptr) {
      publish->topic = connection.aliases->inbound.find(publish->topic_alias);
    }
    about.topic = publish->topic;
  } else if (const auto* connect = packet ? std::get_if<mqtt::Connect>(&*packet) : nullptr) {
    about.client_id = connect->client_id;
  }
  traces.note(about, sender == mqtt::Sender::kClient ? "received" : "sent", [&] {
    return std::string(mqtt::packet_type_name(frame.type)) +
           (packet ? std::visit(PacketWords{}, *packet)
                   : " is malformed: " + std::string(packet.error().what));
  });
}

}  // namespace

void trace_received(const session::Traces& traces, const Connection& connection,
                    const mqtt::Frame& frame) {
  trace_frame(traces, connection, frame, mqtt::Sender::kClient);
}

void trace_sent(const session::Traces& traces, const Connection& connection, ByteView packet) {
  const auto frame = mqtt::next_frame(packet, mqtt::kPacketSizeCeiling);
  if (frame && frame->has_value() && !connection.silenced) {
    trace_frame(traces, connection, **frame, mqtt::Sender::kServer);
  }
}

void trace_sent(const session::Traces& traces, const Connection& connection,
                const mqtt::Publish& publish) {
  if (!connection.silenced) {
    traces.note({client_id_of(connection), connection.address, publish.topic}, "sent",
                [&] { return "PUBLISH" + PacketWords{}(publish); });
  }
}

}  // namespace godwit::front
