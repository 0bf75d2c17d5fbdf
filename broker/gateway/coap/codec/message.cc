#include "broker/gateway/coap/codec/message.h"

#include <algorithm>
#include <bit>

#include "base/check.h"
#include "base/encoding/big_endian.h"

namespace godwit::coap {
namespace {

constexpr unsigned kVersion = 1;
constexpr std::byte kPayloadMarker{0xFF};

// The delta and the length of an option each have four bits. Two values announce further bytes.
constexpr std::size_t kOneMoreByte = 13;
constexpr std::size_t kTwoMoreBytes = 14;
constexpr std::size_t kTwoBytesFrom = 269;

std::size_t read_extended(std::size_t nibble, BigEndianReader& reader) {
  if (nibble == kOneMoreByte) {
    return kOneMoreByte + reader.number(1);
  }
  return nibble == kTwoMoreBytes ? kTwoBytesFrom + reader.number(2) : nibble;
}

std::size_t nibble_of(std::size_t value) {
  return value >= kTwoBytesFrom ? kTwoMoreBytes : std::min(value, kOneMoreByte);
}

void put_extension(Bytes& out, std::size_t value) {
  if (value >= kTwoBytesFrom) {
    put_big_endian(out, value - kTwoBytesFrom, 2);
  } else if (value >= kOneMoreByte) {
    put_big_endian(out, value - kOneMoreByte, 1);
  }
}

}  // namespace

std::uint32_t Option::as_number() const {
  return static_cast<std::uint32_t>(BigEndianReader(value).number(value.size()));
}

bool OptionWalk::next(Option& option) {
  BigEndianReader reader(rest_);
  const std::size_t first = reader.number(1);
  if (first >> 4U > kTwoMoreBytes || (first & 15U) > kTwoMoreBytes) {
    return false;
  }
  const std::size_t number = number_ + read_extended(first >> 4U, reader);
  const ByteView value = reader.run(read_extended(first & 15U, reader));
  if (!reader.ok() || number > UINT16_MAX) {
    return false;
  }
  option = {static_cast<OptionNumber>(number), value};
  number_ = number;
  rest_ = rest_.last(reader.left());
  return true;
}

std::optional<Message> decode(ByteView datagram) {
  BigEndianReader reader(datagram);
  const std::size_t first = reader.number(1);
  Message message;
  Head& head = message.head;
  head.type = static_cast<Type>(first >> 4U & 3U);
  head.code = static_cast<Code>(reader.number(1));
  head.id = static_cast<std::uint16_t>(reader.number(2));
  if (!reader.ok() || first >> 6U != kVersion) {
    return std::nullopt;
  }
  if (head.code == Code::kEmpty && reader.left() > 0) {
    return message;
  }
  const ByteView token = reader.run(first & 15U);
  if (!reader.ok() || token.size() > head.token.bytes.size()) {
    return message;
  }
  std::ranges::copy(token, head.token.bytes.begin());
  head.token.size = static_cast<std::uint8_t>(token.size());

  const ByteView body = datagram.last(reader.left());
  OptionWalk walk(body);
  for (Option option; walk.next(option);) {
  }
  const ByteView rest = walk.rest();
  const bool has_payload = rest.size() > 1 && rest.front() == kPayloadMarker;
  message.is_well_formed = has_payload || rest.empty();
  message.options = body.first(body.size() - rest.size());
  message.payload = has_payload ? rest.subspan(1) : ByteView();
  return message;
}

Writer::Writer(const Head& head, Bytes& out) : out_(out) {
  out.clear();
  put_big_endian(out, kVersion << 6U | static_cast<unsigned>(head.type) << 4U | head.token.size, 1);
  put_big_endian(out, static_cast<unsigned>(head.code), 1);
  put_big_endian(out, head.id, 2);
  append(out, ByteView(head.token.bytes).first(head.token.size));
}

void Writer::option(OptionNumber number, ByteView value) {
  CHECK(static_cast<std::size_t>(number) >= number_);
  const std::size_t delta = static_cast<std::size_t>(number) - number_;
  number_ += delta;
  put_big_endian(out_, nibble_of(delta) << 4U | nibble_of(value.size()), 1);
  put_extension(out_, delta);
  put_extension(out_, value.size());
  append(out_, value);
}

void Writer::number(OptionNumber number, std::optional<std::uint32_t> value) {
  if (value) {
    const std::array bytes = {static_cast<std::byte>(*value >> 24U),
                              static_cast<std::byte>(*value >> 16U),
                              static_cast<std::byte>(*value >> 8U), static_cast<std::byte>(*value)};
    option(number, ByteView(bytes).subspan(static_cast<std::size_t>(std::countl_zero(*value)) / 8));
  }
}

void Writer::payload(ByteView bytes) {
  if (!bytes.empty()) {
    out_.push_back(kPayloadMarker);
    append(out_, bytes);
  }
}

void set_id(Bytes& datagram, std::uint16_t id) {
  datagram.at(2) = static_cast<std::byte>(id >> 8U);
  datagram.at(3) = static_cast<std::byte>(id);
}

}  // namespace godwit::coap
