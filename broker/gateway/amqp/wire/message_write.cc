// Translates a message of MQTT into one of AMQP. Any MQTT client can set the user properties that
// stand for fields, so a value that does not fit its type stays text or bytes.
#include <algorithm>
#include <utility>
#include <vector>

#include "base/encoding/whole_number.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/gateway/amqp/wire/message.h"
#include "broker/gateway/amqp/wire/value.h"
#include "broker/mqtt/codec/properties.h"

namespace godwit::amqp {
namespace {

using MaybeText = std::optional<std::string_view>;
using TextPair = std::pair<std::string_view, std::string_view>;

// Takes the user property of this name off the list.
MaybeText take_pair(std::vector<TextPair>& pairs, std::string_view name) {
  const auto found = std::ranges::find(pairs, name, &TextPair::first);
  if (found == pairs.end()) {
    return std::nullopt;
  }
  const std::string_view value = found->second;
  pairs.erase(found);
  return value;
}

// A map may have each key only once.
std::vector<TextPair> distinct_pairs(mqtt::PropertiesView properties) {
  std::vector<TextPair> pairs;
  auto walk = properties.walk();
  for (mqtt::Property one; walk.next(one);) {
    if (one.id == mqtt::PropertyId::kUserProperty &&
        std::ranges::find(pairs, one.text, &TextPair::first) == pairs.end()) {
      pairs.emplace_back(one.text, one.value);
    }
  }
  return pairs;
}

std::optional<std::string> bytes_of_hex(std::string_view text) {
  std::string bytes;
  for (; !text.empty(); text.remove_prefix(2)) {
    text.remove_prefix(text.starts_with('-') ? 1 : 0);
    const auto byte = whole_number(text.substr(0, 2), 16);
    if (!byte || text.size() < 2) {
      return std::nullopt;
    }
    bytes.push_back(static_cast<char>(*byte));
  }
  return bytes;
}

Writer& write_id(Writer& list, MaybeText id, MaybeText type, bool binary_is_hex) {
  if (!id) {
    return list.null();
  }
  if (type == "ulong") {
    if (const auto number = whole_number(*id, 10)) {
      return list.number(Type::kUlong, *number);
    }
  } else if (type == "uuid") {
    if (const auto bytes = bytes_of_hex(*id); bytes && bytes->size() == 16) {
      return list.text(Type::kUuid, *bytes);
    }
  } else if (type == "binary") {
    const auto bytes = binary_is_hex ? bytes_of_hex(*id) : std::nullopt;
    return list.text(Type::kBinary, bytes ? std::string_view(*bytes) : *id);
  }
  return list.text(is_utf8(*id) ? Type::kString : Type::kBinary, id);
}

bool is_encoded_body(ByteView rest) {
  Allowance allowance{.values = rest.size() + Limits::kFrameValues, .allows_two_descriptors = true};
  bool is_first = true;
  for (Value section; take_value(rest, section) && is_sound(section, allowance); is_first = false) {
    if (section.descriptor != Descriptor::kSequence || section.type != Type::kList) {
      return section.descriptor == Descriptor::kValue && is_first && rest.empty();
    }
    if (rest.empty()) {
      return true;
    }
  }
  return false;
}

void write_header(const Message& message, std::uint32_t delivery_count,
                  std::optional<Duration> time_to_live, Writer& sections) {
  Writer header = sections.describe(Descriptor::kHeader).begin(Type::kList);
  header.boolean(message.qos != mqtt::Qos::kAtMostOnce).null();
  if (time_to_live) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(*time_to_live).count();
    header.number(Type::kUint,
                  static_cast<std::uint64_t>(std::clamp<std::int64_t>(left, 1, UINT32_MAX)));
  } else {
    header.null();
  }
  header.null().number(Type::kUint, delivery_count).end();
  if (message.retain) {
    Writer annotations = sections.describe(Descriptor::kMessageAnnotations).begin(Type::kMap);
    annotations.text(Type::kSymbol, kRetainAnnotation).boolean(true).end();
  }
}

}  // namespace

void write_message(const Message& message, std::uint32_t delivery_count,
                   std::optional<Duration> time_to_live, Bytes& out) {
  using mqtt::PropertyId;
  const auto properties = mqtt::PropertiesView::from_checked(message.properties);
  std::vector<TextPair> pairs = distinct_pairs(properties);
  Writer sections(out);
  write_header(message, delivery_count, time_to_live, sections);

  Writer list = sections.describe(Descriptor::kProperties).begin(Type::kList);
  write_id(list, take_pair(pairs, kMessageIdName), take_pair(pairs, kMessageIdTypeName), true);
  list.null().text(Type::kString, message.topic);
  list.text(Type::kString, take_pair(pairs, kSubjectName));
  list.text(Type::kString, properties.text(PropertyId::kResponseTopic));
  write_id(list, properties.text(PropertyId::kCorrelationData),
           take_pair(pairs, kCorrelationIdTypeName), false);
  list.text(Type::kSymbol, properties.text(PropertyId::kContentType));
  list.text(Type::kSymbol, take_pair(pairs, kContentEncodingName));
  list.null().null().text(Type::kString, take_pair(pairs, kGroupIdName)).end();

  const bool is_encoded = take_pair(pairs, kBodyName) == "encoded";
  if (!pairs.empty()) {
    Writer map = sections.describe(Descriptor::kApplicationProperties).begin(Type::kMap);
    for (const auto& [name, value] : pairs) {
      map.text(Type::kString, name).text(Type::kString, value);
    }
    map.end();
  }

  const std::string_view payload = as_text(message.payload);
  if (is_encoded && is_encoded_body(message.payload)) {
    append(out, message.payload);
  } else if (properties.number(PropertyId::kPayloadFormatIndicator) == 1U && is_utf8(payload)) {
    sections.describe(Descriptor::kValue).text(Type::kString, payload);
  } else {
    sections.describe(Descriptor::kData).text(Type::kBinary, payload);
  }
}

}  // namespace godwit::amqp
