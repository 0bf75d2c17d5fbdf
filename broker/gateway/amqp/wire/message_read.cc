// Translates a message of AMQP into one of MQTT.
#include <array>
#include <bit>
#include <charconv>

#include "base/encoding/hex.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/gateway/amqp/wire/address.h"
#include "broker/gateway/amqp/wire/message.h"
#include "broker/gateway/amqp/wire/value.h"
#include "broker/mqtt/codec/properties.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::amqp {
namespace {

template <class Number>
std::string shortest_text(Number number) {
  std::array<char, 32> digits = {};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr};
}

std::optional<std::string> text_of_simple(const Value& value) {
  switch (value.type) {
    case Type::kNull:
    case Type::kString:
    case Type::kSymbol:
      return std::string(value.text());
    case Type::kBoolean:
      return value.is_true() ? "true" : "false";
    case Type::kUbyte:
    case Type::kUshort:
    case Type::kUint:
    case Type::kUlong:
      return std::to_string(value.number());
    case Type::kSigned:
    case Type::kTimestamp: {
      const std::size_t unused_bits = 64 - 8 * value.bytes.size();
      return std::to_string(static_cast<std::int64_t>(value.number() << unused_bits) >>
                            unused_bits);
    }
    case Type::kFloat:
      return shortest_text(std::bit_cast<float>(static_cast<std::uint32_t>(value.number())));
    case Type::kDouble:
      return shortest_text(std::bit_cast<double>(value.number()));
    case Type::kUuid:
      return to_hex(value.bytes)
          .insert(20, 1, '-')
          .insert(16, 1, '-')
          .insert(12, 1, '-')
          .insert(8, 1, '-');
    case Type::kBinary:
      return to_hex(value.bytes);
    default:
      return std::nullopt;
  }
}

bool is_section(const Value& section) {
  switch (section.descriptor) {
    case Descriptor::kHeader:
    case Descriptor::kProperties:
    case Descriptor::kSequence:
      return section.type == Type::kList;
    case Descriptor::kDeliveryAnnotations:
    case Descriptor::kMessageAnnotations:
    case Descriptor::kApplicationProperties:
    case Descriptor::kFooter:
      return section.type == Type::kMap || section.is_null();
    case Descriptor::kData:
      return section.type == Type::kBinary;
    default:
      return section.descriptor == Descriptor::kValue;
  }
}

// A SectionReader goes on after a problem, and reports the first.
class SectionReader {
 public:
  explicit SectionReader(const mqtt::CodecLimits& limits) : limits_(limits) {}

  void read(const Value& section, ByteView encoded) {
    switch (section.descriptor) {
      case Descriptor::kHeader:
        return read_time_to_live(fields_of(section)[2]);
      case Descriptor::kMessageAnnotations:
        return read_annotations(section);
      case Descriptor::kProperties:
        return read_properties(fields_of(section));
      case Descriptor::kApplicationProperties:
        return read_application_properties(section);
      case Descriptor::kData:
      case Descriptor::kSequence:
      case Descriptor::kValue:
        return read_body(section, encoded);
      default:
        return;
    }
  }

  Result<Message, Refusal> finish(std::string_view topic) {
    const auto checked = mqtt::PropertiesView::check(
        message_.properties, mqtt::PropertyPlace::kPublish, mqtt::Sender::kClient, limits_, 0);
    if (!checked) {
      note(std::string("MQTT cannot carry the properties: ").append(checked.error().what));
    }
    if (!problem_.empty()) {
      return refuse(Reason::kBadMessage, problem_);
    }
    message_.topic = topic;
    if (topic.empty()) {
      auto named = topic_of(to_, limits_);
      if (!named) {
        return refuse(Reason::kBadAddress, "in `to`, " + named.error().text);
      }
      message_.topic = std::move(*named);
    }
    return std::move(message_);
  }

 private:
  void note(std::string_view problem) {
    if (problem_.empty()) {
      problem_ = problem;
    }
  }

  bool fits(std::string_view text) {
    if (text.size() > UINT16_MAX) {
      note("a property is longer than 65535 bytes");
    }
    return problem_.empty();
  }

  std::string text_of(const Value& value) {
    auto text = text_of_simple(value);
    if (!text) {
      note("a property is a list, map, array, decimal or char, which MQTT cannot carry");
    }
    return std::move(text).value_or("");
  }

  void add(mqtt::PropertyId id, std::string_view text) {
    if (fits(text)) {
      mqtt::PropertiesWriter(message_.properties).text(id, text);
    }
  }

  void add(std::string_view name, std::string_view text) {
    if (++pairs_ > limits_.user_properties_max) {
      note("the message has more properties than the broker takes");
    }
    if (fits(name) && fits(text)) {
      mqtt::PropertiesWriter(message_.properties).pair(name, text);
    }
  }

  void add_field(std::string_view name, const Value& field) {
    if (!field.is_null()) {
      add(name, text_of(field));
    }
  }

  void add_type(std::string_view name, const Value& id) {
    if (id.type == Type::kUlong) {
      add(name, "ulong");
    } else if (id.type == Type::kUuid) {
      add(name, "uuid");
    } else if (id.type == Type::kBinary) {
      add(name, "binary");
    }
  }

  void read_time_to_live(const Value& milliseconds) {
    if (milliseconds.type == Type::kUint && milliseconds.number() > 0) {
      message_.expiry_seconds = static_cast<std::uint32_t>((milliseconds.number() + 999) / 1'000);
    }
  }

  void read_annotations(const Value& map) {
    Elements elements(map);
    for (Value name, value; elements.next(name) && elements.next(value);) {
      if (name.text() == kRetainAnnotation) {
        message_.retain = value.is_true();
        if (value.type != Type::kBoolean) {
          note("x-opt-retain must be a boolean");
        }
      } else if (name.text() == kJmsDestinationAnnotation) {
        message_.asks_for_queue = value.type == Type::kSigned && value.number() == 0;
      }
    }
  }

  void read_properties(const Fields& fields) {
    add_field(kMessageIdName, fields[0]);
    add_type(kMessageIdTypeName, fields[0]);
    to_ = text_of(fields[2]);
    add_field(kSubjectName, fields[3]);
    if (!fields[4].bytes.empty()) {
      if (const auto topic = topic_of(text_of(fields[4]), limits_)) {
        add(mqtt::PropertyId::kResponseTopic, *topic);
      } else {
        note("in reply-to, " + topic.error().text);
      }
    }
    if (const Value& id = fields[5]; !id.is_null()) {
      const std::string data = id.type == Type::kBinary ? std::string(id.text()) : text_of(id);
      add(mqtt::PropertyId::kCorrelationData, data);
      if (is_utf8(data)) {
        add_type(kCorrelationIdTypeName, id);
      }
    }
    if (!fields[6].is_null()) {
      add(mqtt::PropertyId::kContentType, text_of(fields[6]));
    }
    add_field(kContentEncodingName, fields[7]);
    add_field(kGroupIdName, fields[10]);
  }

  void read_application_properties(const Value& map) {
    Elements elements(map);
    for (Value name, value; problem_.empty() && elements.next(name) && elements.next(value);) {
      add(text_of(name), text_of(value));
    }
  }

  void read_body(const Value& section, ByteView encoded) {
    const Descriptor before = std::exchange(body_, section.descriptor);
    if (before != Descriptor::kNone && (before != body_ || body_ == Descriptor::kValue)) {
      return note("the message has more than one body");
    }
    // Some clients send any bytes as a string.
    const bool is_plain =
        section.is_null() || section.type == Type::kBinary || section.type == Type::kString;
    if (body_ == Descriptor::kData || (is_plain && !section.is_described_twice)) {
      append(message_.payload, section.bytes);
      if (section.type == Type::kString && is_utf8(section.text())) {
        mqtt::PropertiesWriter(message_.properties)
            .number(mqtt::PropertyId::kPayloadFormatIndicator, 1);
      }
      return;
    }
    append(message_.payload, encoded);
    if (before == Descriptor::kNone) {
      add(kBodyName, "encoded");
    }
  }

  const mqtt::CodecLimits& limits_;
  Message message_;
  std::string to_;
  std::string problem_;
  std::size_t pairs_ = 0;
  Descriptor body_ = Descriptor::kNone;
};

}  // namespace

Result<Message, Refusal> read_message(ByteView sections, std::string_view topic,
                                      const mqtt::CodecLimits& limits) {
  SectionReader reader(limits);
  Allowance allowance{.values = sections.size() + Limits::kFrameValues,
                      .allows_two_descriptors = true};
  while (!sections.empty()) {
    const ByteView before = sections;
    Value section;
    if (!take_value(sections, section) || !is_section(section) || !is_sound(section, allowance)) {
      return refuse(Reason::kBadEncoding, "the message's values are broken, too deep or too many");
    }
    reader.read(section, before.first(before.size() - sections.size()));
  }
  return reader.finish(topic);
}

}  // namespace godwit::amqp
