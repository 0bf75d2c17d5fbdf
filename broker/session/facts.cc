#include "broker/session/facts.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/mqtt/codec/encoder.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::session {

MessageFacts describe(const mqtt::Publish& message, std::size_t payload_bytes_max) {
  constexpr std::size_t kCharacterBytesMax = 4;
  const std::string_view start = as_text(message.payload).substr(0, payload_bytes_max);
  MessageFacts facts{.topic = std::string(message.topic.text()),
                     .qos = static_cast<std::uint8_t>(message.qos),
                     .retain = message.retain,
                     .payload_bytes = message.payload.size(),
                     .truncated = start.size() < message.payload.size(),
                     .expires_in_seconds = message.message_expiry_interval};
  const auto invalid = mqtt::find_invalid_utf8(start);
  // A cut may split the last character of a text.
  if (!invalid || (facts.truncated && *invalid + kCharacterBytesMax > start.size())) {
    facts.encoding = "text";
    facts.payload = start.substr(0, invalid.value_or(start.size()));
  } else {
    facts.encoding = "base64";
    facts.payload = to_base64(as_bytes(start));
  }
  return facts;
}

std::size_t publish_size(mqtt::TopicName topic, mqtt::Qos qos, std::size_t payload_bytes) {
  const std::size_t body =
      2 + topic.text().size() + (qos == mqtt::Qos::kAtMostOnce ? 0 : 2) + 1 + payload_bytes;
  // An operator may name a size that no packet has.
  const auto length = static_cast<std::uint32_t>(std::min<std::size_t>(body, UINT32_MAX));
  return 1 + mqtt::varint_size(length) + body;
}

}  // namespace godwit::session
