#include "broker/client/salvage.h"

#include <algorithm>

namespace godwit::client {
namespace {

using mqtt::PropertyType;

// It reads zeros past the end, so that the caller checks `at` once.
struct LengthReader {
  ByteView bytes;
  std::size_t at = 0;

  std::uint32_t byte() {
    return ++at <= bytes.size() ? std::to_integer<std::uint32_t>(bytes[at - 1]) : 0;
  }

  std::uint32_t varint() {
    std::uint32_t value = 0;
    for (std::uint32_t shift = 0, digit = 0x80; shift < 28 && digit >= 0x80; shift += 7) {
      digit = byte();
      value |= (digit & 0x7FU) << shift;
    }
    return value;
  }

  void skip_text() {
    const std::uint32_t high = byte();
    const std::uint32_t low = byte();
    at += high << 8U | low;
  }

  void skip(PropertyType type) {
    switch (type) {
      case PropertyType::kByte:
        at += 1;
        break;
      case PropertyType::kU16:
        at += 2;
        break;
      case PropertyType::kU32:
        at += 4;
        break;
      case PropertyType::kVarint:
        varint();
        break;
      case PropertyType::kStringPair:
        skip_text();
        [[fallthrough]];
      case PropertyType::kString:
      case PropertyType::kBinary:
        skip_text();
    }
  }
};

void keep_valid(ByteView list, const mqtt::DecodeContext& context, Bytes& kept) {
  const auto is_valid = [&](ByteView raw) {
    return mqtt::PropertiesView::check(raw, mqtt::PropertyPlace::kPublish, context.sender,
                                       context.limits, 0)
        .has_value();
  };
  while (!list.empty()) {
    LengthReader reader{list};
    const mqtt::PropertyRule* rule = mqtt::find_property_rule(reader.varint());
    if (rule == nullptr) {
      break;
    }
    reader.skip(rule->type);
    const ByteView one = list.first(std::min(reader.at, list.size()));
    if (rule->id != mqtt::PropertyId::kTopicAlias && is_valid(one)) {
      append(kept, one);
    }
    list = list.subspan(one.size());
  }
  if (!is_valid(kept)) {  // One is repeated, or there are too many.
    kept.clear();
  }
}

}  // namespace

std::optional<mqtt::Publish> salvage(const mqtt::Frame& frame, mqtt::DecodeContext context,
                                     Bytes& kept) {
  if (frame.type != mqtt::PacketType::kPublish || !mqtt::is_v5(context.version)) {
    return std::nullopt;
  }
  context.version = mqtt::ProtocolVersion::k3_1_1;  // The payload then begins with the properties.
  auto message = mqtt::decode_publish(frame, context);
  if (!message) {
    return std::nullopt;
  }
  LengthReader reader{message->payload};
  const std::size_t size = reader.varint();
  if (reader.at + size > message->payload.size()) {
    return std::nullopt;
  }
  keep_valid(message->payload.subspan(reader.at, size), context, kept);
  message->payload = message->payload.subspan(reader.at + size);
  message->properties = mqtt::PropertiesView::from_checked(kept);
  message->message_expiry_interval =
      message->properties.number(mqtt::PropertyId::kMessageExpiryInterval);
  return *message;
}

}  // namespace godwit::client
