#include "tests/model/ear.h"

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <string_view>

#include "broker/mqtt/codec/decoder.h"

namespace godwit::model {
namespace {

TopicIndex index_of(std::string_view topic) {
  const auto found = std::ranges::find(kTopics, topic);
  if (found == kTopics.end()) {
    throw std::runtime_error("a topic that nobody has published to: " + std::string(topic));
  }
  return static_cast<TopicIndex>(found - kTopics.begin());
}

std::uint32_t number_of(ByteView payload) {
  const std::string_view text = as_text(payload);
  std::uint32_t number = 0;
  if (!text.empty() && std::from_chars(text.data(), text.data() + text.size(), number).ptr !=
                           text.data() + text.size()) {
    throw std::runtime_error("a payload that nobody has sent: " + std::string(text));
  }
  return number;
}

std::uint32_t identifiers_of(mqtt::PropertiesView properties) {
  std::uint32_t identifiers = 0;
  mqtt::PropertiesView::Walk walk = properties.walk();
  mqtt::Property property;
  while (walk.next(property)) {
    if (property.id == mqtt::PropertyId::kSubscriptionIdentifier) {
      identifiers += 1U << 4U * property.number;
    }
  }
  return identifiers;
}

void hear_publish(const mqtt::Publish& publish, std::vector<std::string>& aliases, Heard& heard) {
  std::string topic(publish.topic.text());
  if (publish.topic_alias != 0) {
    if (publish.topic_alias >= aliases.size()) {
      throw std::runtime_error("a topic alias beyond the client's maximum");
    }
    std::string& named = aliases[publish.topic_alias];
    if (topic.empty()) {
      topic = named;
    } else {
      named = topic;
    }
  }
  heard.packet_id = publish.packet_id.value();
  heard.qos = publish.qos;
  heard.retain = publish.retain;
  heard.dup = publish.dup;
  heard.topic = index_of(topic);
  heard.number = number_of(publish.payload);
  heard.expiry = publish.message_expiry_interval.value_or(kNoExpiry);
  heard.identifiers = identifiers_of(publish.properties);
}

template <class Ack>
void hear_ack(const Ack& ack, Heard& heard) {
  heard.packet_id = ack.packet_id.value();
  heard.reason = ack.reason_codes.empty() ? 0 : std::to_integer<std::uint8_t>(ack.reason_codes[0]);
}

}  // namespace

Ear::Ear(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum)
    : version_(version), aliases_(topic_alias_maximum + 1U) {}

std::vector<Heard> Ear::take() {
  std::vector<Heard> heard;
  ByteView rest = bytes_;
  while (!rest.empty()) {
    const auto frame = mqtt::next_frame(rest, UINT32_MAX);
    if (!frame || !frame->has_value()) {
      throw std::runtime_error("bytes that are no packet");
    }
    rest = rest.subspan((*frame)->bytes.size());
    heard.push_back(understand(**frame));
  }
  bytes_.clear();
  return heard;
}

Heard Ear::understand(const mqtt::Frame& frame) {
  const auto packet = mqtt::decode_packet(
      frame, {.version = version_, .sender = mqtt::Sender::kServer, .limits = {}});
  if (!packet) {
    throw std::runtime_error("a packet that cannot be read: " + std::string(packet.error().what));
  }
  Heard heard{.type = frame.type};
  if (const auto* publish = std::get_if<mqtt::Publish>(&*packet)) {
    hear_publish(*publish, aliases_, heard);
  } else if (const auto* ack = std::get_if<mqtt::PublishAck>(&*packet)) {
    heard.packet_id = ack->packet_id.value();
    heard.reason = static_cast<std::uint8_t>(ack->reason_code);
  } else if (const auto* connack = std::get_if<mqtt::Connack>(&*packet)) {
    heard.reason = static_cast<std::uint8_t>(connack->reason_code);
    heard.session_present = connack->session_present;
  } else if (const auto* suback = std::get_if<mqtt::Suback>(&*packet)) {
    hear_ack(*suback, heard);
  } else if (const auto* unsuback = std::get_if<mqtt::Unsuback>(&*packet)) {
    hear_ack(*unsuback, heard);
  } else if (const auto* disconnect = std::get_if<mqtt::Disconnect>(&*packet)) {
    heard.reason = static_cast<std::uint8_t>(disconnect->reason_code);
  }
  return heard;
}

}  // namespace godwit::model
