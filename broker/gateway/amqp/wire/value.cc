#include "broker/gateway/amqp/wire/value.h"

#include <algorithm>
#include <initializer_list>

#include "base/encoding/big_endian.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::amqp {
namespace {

constexpr std::array<Type, 256> kTypeOfCode = [] {
  std::array<Type, 256> types = {};
  const auto set = [&types](Type type, std::initializer_list<std::size_t> codes) {
    for (const std::size_t code : codes) {
      types[code] = type;
    }
  };
  set(Type::kNull, {0x40});
  set(Type::kBoolean, {0x41, 0x42, 0x56});
  set(Type::kUbyte, {0x50});
  set(Type::kUshort, {0x60});
  set(Type::kUint, {0x43, 0x52, 0x70});
  set(Type::kUlong, {0x44, 0x53, 0x80});
  set(Type::kSigned, {0x51, 0x54, 0x55, 0x61, 0x71, 0x81});
  set(Type::kFloat, {0x72});
  set(Type::kDouble, {0x82});
  set(Type::kDecimal, {0x74, 0x84, 0x94});
  set(Type::kChar, {0x73});
  set(Type::kTimestamp, {0x83});
  set(Type::kUuid, {0x98});
  set(Type::kBinary, {0xA0, 0xB0});
  set(Type::kString, {0xA1, 0xB1});
  set(Type::kSymbol, {0xA3, 0xB3});
  set(Type::kList, {0x45, 0xC0, 0xD0});
  set(Type::kMap, {0xC1, 0xD1});
  set(Type::kArray, {0xE0, 0xF0});
  return types;
}();

// The names are in the order of Descriptor.
constexpr std::array<std::string_view, 9> kSectionNames = {"amqp:header:list",
                                                           "amqp:delivery-annotations:map",
                                                           "amqp:message-annotations:map",
                                                           "amqp:properties:list",
                                                           "amqp:application-properties:map",
                                                           "amqp:data:binary",
                                                           "amqp:amqp-sequence:list",
                                                           "amqp:amqp-value:*",
                                                           "amqp:footer:map"};

// Takes a size or count, whose width the format code gives.
bool take_size(ByteView& rest, std::uint8_t code, std::uint64_t& size) {
  BigEndianReader reader(rest);
  size = (code & 0x10U) != 0 ? reader.number(4) : reader.number(1);
  rest = rest.subspan(reader.offset());
  return reader.ok();
}

bool take_code(ByteView& rest, Value& value) {
  if (rest.empty()) {
    return false;
  }
  value.code = std::to_integer<std::uint8_t>(rest[0]);
  value.type = kTypeOfCode[value.code];
  rest = rest.subspan(1);
  return value.type != Type::kUnknown;
}

bool take_contents(ByteView& rest, Value& value) {
  // Section 1.2: the codes 0x4_ to 0x9_ have 0, 1, 2, 4, 8 and 16 bytes.
  std::uint64_t size = (1U << (value.code / 16U - 4U)) / 2U;
  if ((value.code >= 0xA0 && !take_size(rest, value.code, size)) || size > rest.size()) {
    return false;
  }
  value.bytes = rest.first(size);
  rest = rest.subspan(size);
  return true;
}

Descriptor descriptor_of(const Value& name) {
  if (name.type == Type::kUlong) {
    const std::uint64_t code = name.number();
    return code > 0 && code < 0xFF ? static_cast<Descriptor>(code) : Descriptor::kOther;
  }
  const auto* found = std::ranges::find(kSectionNames, name.text());
  return found == kSectionNames.end()
             ? Descriptor::kOther
             : static_cast<Descriptor>(static_cast<int>(Descriptor::kHeader) +
                                       (found - kSectionNames.begin()));
}

bool take_constructor(ByteView& rest, Value& value) {
  value.descriptor = Descriptor::kNone;
  value.is_described_twice = false;
  for (std::size_t depth = 0; !rest.empty() && rest[0] == std::byte{0}; ++depth) {
    rest = rest.subspan(1);
    Value name;
    if (depth == Limits::kNesting || !take_code(rest, name) || name.type >= Type::kList ||
        !take_contents(rest, name)) {
      return false;
    }
    value.is_described_twice = depth > 0;
    if (depth == 0) {
      value.descriptor = descriptor_of(name);
    }
  }
  return take_code(rest, value);
}

}  // namespace

std::uint64_t Value::number() const {
  std::uint64_t sum = 0;
  for (const std::byte byte : bytes) {
    sum = sum << 8U | std::to_integer<std::uint64_t>(byte);
  }
  return sum;
}

bool take_value(ByteView& rest, Value& value) {
  return take_constructor(rest, value) && take_contents(rest, value);
}

Elements::Elements(const Value& compound) {
  if (compound.code < 0xC0) {
    return;
  }
  rest_ = compound.bytes;
  is_good_ =
      take_size(rest_, compound.code, left_) && (compound.type != Type::kMap || left_ % 2 == 0);
  if (is_good_ && compound.type == Type::kArray) {
    is_good_ = take_constructor(rest_, constructor_.emplace());
  }
}

bool Elements::next(Value& element) {
  if (left_ == 0 || !is_good_) {
    return false;
  }
  --left_;
  if (constructor_) {
    element = *constructor_;
  }
  is_good_ = constructor_ ? take_contents(rest_, element) : take_value(rest_, element);
  return is_good_;
}

Fields fields_of(const Value& list) {
  Fields fields;
  Elements elements(list);
  for (Value& field : fields) {
    if (!elements.next(field)) {
      break;
    }
  }
  return fields;
}

bool is_sound(const Value& value, Allowance& allowance, std::size_t depth) {
  if (allowance.values == 0 || depth > Limits::kNesting ||
      (value.is_described_twice && !allowance.allows_two_descriptors)) {
    return false;
  }
  --allowance.values;
  if (value.type < Type::kList) {
    return true;
  }
  Elements elements(value);
  for (Value element; elements.next(element);) {
    if (!is_sound(element, allowance, depth + 1)) {
      return false;
    }
  }
  return elements.is_complete();
}

bool is_utf8(std::string_view text) {
  while (const auto bad = mqtt::find_invalid_utf8(text)) {
    // A zero in the middle of a character leaves the text before it unfinished.
    if (*bad >= text.size() || text[*bad] != '\0' ||
        mqtt::find_invalid_utf8(text.substr(0, *bad))) {
      return false;
    }
    text.remove_prefix(*bad + 1);
  }
  return true;
}

Writer& Writer::put(unsigned code) {
  out_.push_back(static_cast<std::byte>(code));
  ++count_;
  return *this;
}

Writer& Writer::describe(Descriptor descriptor) {
  put_big_endian(out_, 0x5300U | static_cast<unsigned>(descriptor), 3);
  return *this;
}

Writer& Writer::null() { return put(0x40); }

Writer& Writer::boolean(bool value) { return put(value ? 0x41 : 0x42); }

Writer& Writer::number(Type type, std::uint64_t value) {
  put(type == Type::kUint ? 0x70 : 0x80);
  put_big_endian(out_, value, type == Type::kUint ? 4 : 8);
  return *this;
}

Writer& Writer::text(Type type, std::optional<std::string_view> value) {
  if (!value) {
    return null();
  }
  if (type == Type::kUuid) {
    put(0x98);
  } else {
    const bool is_long = value->size() > 0xFF;
    const unsigned of_text = type == Type::kString ? 1 : 3;
    put((is_long ? 0xB0U : 0xA0U) | (type == Type::kBinary ? 0 : of_text));
    put_big_endian(out_, value->size(), is_long ? 4 : 1);
  }
  append(out_, as_bytes(*value));
  return *this;
}

Writer Writer::begin(Type type) {
  put(type == Type::kList ? 0xD0 : 0xD1);
  Writer inner(out_);
  inner.start_ = out_.size();
  out_.resize(out_.size() + 8);
  return inner;
}

void Writer::end() {
  const std::uint64_t size_and_count = (out_.size() - start_ - 4) << 32U | count_;
  for (std::size_t at = 0; at < 8; ++at) {
    out_[start_ + at] = static_cast<std::byte>(size_and_count >> (56 - 8 * at));
  }
}

void append_frame(Bytes& out, std::uint16_t channel, ByteView body) {
  put_big_endian(out, kFrameHeadBytes + body.size(), 4);
  put_big_endian(out, 0x0200'0000U | channel, 4);
  append(out, body);
}

}  // namespace godwit::amqp
