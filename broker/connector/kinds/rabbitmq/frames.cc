#include "broker/connector/kinds/rabbitmq/frames.h"

#include <algorithm>

#include "base/check.h"
#include "base/encoding/big_endian.h"

namespace godwit::rabbitmq {
namespace {

constexpr std::uint16_t kOnlyChannel = 1;
constexpr std::size_t kPoolPageBytes = 1024;
constexpr std::size_t kHeaderStartBytes = 12;  // Class, weight and size of the body.

// None of these has a table, which some versions of the library read with unbounded recursion.
constexpr amqp_method_number_t kDecodedMethods[] = {
    AMQP_CONNECTION_TUNE_METHOD, AMQP_CONNECTION_CLOSE_METHOD, AMQP_CONNECTION_BLOCKED_METHOD,
    AMQP_CHANNEL_CLOSE_METHOD,   AMQP_BASIC_ACK_METHOD,        AMQP_BASIC_NACK_METHOD,
    AMQP_BASIC_RETURN_METHOD,    AMQP_BASIC_DELIVER_METHOD,    AMQP_BASIC_CANCEL_METHOD};

}  // namespace

amqp_table_entry_t text_entry(std::string_view name, std::string_view value) {
  return {bytes_of(name), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of(value)}}};
}

Result<std::optional<Frame>> first_frame(ByteView input) {
  BigEndianReader reader(input);
  const auto type = static_cast<std::uint8_t>(reader.number(1));
  const std::uint64_t channel = reader.number(2);
  const std::uint64_t size = reader.number(4);
  if (type > AMQP_FRAME_HEARTBEAT || channel > kOnlyChannel) {
    return fail(Error{"the server does not speak AMQP 0-9-1; check the port, and amqp or amqps"});
  }
  if (size > kReadFrameBytesMax) {
    return fail(Error{"the server sent a frame of more than 1 MiB"});
  }
  const ByteView payload = reader.run(size);
  const std::uint64_t end = reader.number(1);
  if (!reader.ok()) {
    return std::optional<Frame>();
  }
  if (end != AMQP_FRAME_END) {
    return fail(Error{"the server sent a frame with a wrong end"});
  }
  return std::optional(Frame{type, payload});
}

MethodReader::MethodReader() { init_amqp_pool(&pool_, kPoolPageBytes); }

MethodReader::~MethodReader() { empty_amqp_pool(&pool_); }

std::optional<amqp_method_t> MethodReader::read(ByteView payload) {
  recycle_amqp_pool(&pool_);
  BigEndianReader reader(payload);
  amqp_method_t method{static_cast<amqp_method_number_t>(reader.number(4)), nullptr};
  const amqp_bytes_t fields = bytes_of(as_text(reader.run(reader.left())));
  if (!reader.ok() || (std::ranges::count(kDecodedMethods, method.id) != 0 &&
                       amqp_decode_method(method.id, &pool_, fields, &method.decoded) < 0)) {
    return std::nullopt;
  }
  return method;
}

std::uint32_t FrameWriter::agree_frame_bytes(std::uint32_t offered) {
  const std::uint32_t agreed =
      offered == 0 ? kFrameBytesMax
                   : std::clamp<std::uint32_t>(offered, AMQP_FRAME_MIN_SIZE, kFrameBytesMax);
  payload_bytes_max_ = agreed - kFrameOverheadBytes;
  return agreed;
}

bool FrameWriter::publish(amqp_basic_publish_t fields, amqp_basic_properties_t properties,
                          ByteView body) {
  const std::size_t before = output_.size();
  method(AMQP_BASIC_PUBLISH_METHOD, fields);
  const int size = amqp_encode_properties(
      AMQP_BASIC_CLASS, &properties, {payload_bytes_max_ - kHeaderStartBytes, scratch_.data()});
  if (size < 0) {
    output_.resize(before);
    return false;
  }
  const ByteView encoded = ByteView(scratch_).first(static_cast<std::size_t>(size));
  begin_frame(AMQP_FRAME_HEADER, kOnlyChannel, kHeaderStartBytes + encoded.size());
  put_big_endian(output_, AMQP_BASIC_CLASS, 2);
  put_big_endian(output_, 0, 2);
  put_big_endian(output_, body.size(), 8);
  end_frame(encoded);
  while (!body.empty()) {
    const ByteView piece = body.first(std::min(body.size(), payload_bytes_max_));
    begin_frame(AMQP_FRAME_BODY, kOnlyChannel, piece.size());
    end_frame(piece);
    body = body.subspan(piece.size());
  }
  return true;
}

void FrameWriter::heartbeat() {
  begin_frame(AMQP_FRAME_HEARTBEAT, 0, 0);
  end_frame({});
}

void FrameWriter::put_method(amqp_method_number_t id, void* fields) {
  const int size = amqp_encode_method(id, fields, {scratch_.size(), scratch_.data()});
  CHECK(size >= 0);
  const ByteView encoded = ByteView(scratch_).first(static_cast<std::size_t>(size));
  const bool is_of_connection = id >> 16U == AMQP_CONNECTION_CLASS;
  begin_frame(AMQP_FRAME_METHOD, is_of_connection ? 0 : kOnlyChannel, sizeof(id) + encoded.size());
  put_big_endian(output_, id, sizeof(id));
  end_frame(encoded);
}

void FrameWriter::begin_frame(std::uint8_t type, std::uint16_t channel, std::size_t size) {
  put_big_endian(output_, type, 1);
  put_big_endian(output_, channel, 2);
  put_big_endian(output_, size, 4);
}

void FrameWriter::end_frame(ByteView rest) {
  append(output_, rest);
  put_big_endian(output_, AMQP_FRAME_END, 1);
}

}  // namespace godwit::rabbitmq
