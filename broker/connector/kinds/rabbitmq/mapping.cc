#include "broker/connector/kinds/rabbitmq/mapping.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <vector>

#include "base/encoding/big_endian.h"
#include "base/encoding/whole_number.h"

namespace godwit::rabbitmq {
namespace {

using mqtt::PropertyId;

// RabbitMQ may close the channel for a longer expiration.
constexpr std::uint32_t kExpirySecondsMax = UINT32_MAX / 1000;

// RabbitMQ obeys CC, BCC and x-..., so a publisher could steer it or have the channel closed.
bool may_be_header(std::string_view name) {
  return !name.empty() && name.size() <= kShortTextBytesMax && name != "CC" && name != "BCC" &&
         !name.starts_with("x-");
}

template <class Number>
std::string number_text(BigEndianReader& reader) {
  return std::to_string(static_cast<Number>(reader.number(sizeof(Number))));
}

// Reads one value of a table, and returns nothing if it has no form as text.
std::optional<std::string> value_text(BigEndianReader& reader) {
  const auto skip = [&](std::size_t size) {
    static_cast<void>(reader.run(size));
    return std::nullopt;
  };
  switch (reader.number(1)) {
    case AMQP_FIELD_KIND_UTF8:
    case AMQP_FIELD_KIND_BYTES:
      return std::string(as_text(reader.run(reader.number(4))));
    case AMQP_FIELD_KIND_BOOLEAN:
      return reader.number(1) != 0 ? "true" : "false";
    case AMQP_FIELD_KIND_I8:
      return number_text<std::int8_t>(reader);
    case AMQP_FIELD_KIND_U8:
      return number_text<std::uint8_t>(reader);
    case AMQP_FIELD_KIND_I16:
      return number_text<std::int16_t>(reader);
    case AMQP_FIELD_KIND_U16:
      return number_text<std::uint16_t>(reader);
    case AMQP_FIELD_KIND_I32:
      return number_text<std::int32_t>(reader);
    case AMQP_FIELD_KIND_U32:
      return number_text<std::uint32_t>(reader);
    case AMQP_FIELD_KIND_I64:
      return number_text<std::int64_t>(reader);
    case AMQP_FIELD_KIND_U64:
    case AMQP_FIELD_KIND_TIMESTAMP:
      return number_text<std::uint64_t>(reader);
    case AMQP_FIELD_KIND_F32:
      return fmt::to_string(std::bit_cast<float>(static_cast<std::uint32_t>(reader.number(4))));
    case AMQP_FIELD_KIND_F64:
      return fmt::to_string(std::bit_cast<double>(reader.number(8)));
    case AMQP_FIELD_KIND_VOID:
      return "";
    case AMQP_FIELD_KIND_DECIMAL:
      return skip(5);
    case AMQP_FIELD_KIND_ARRAY:
    case AMQP_FIELD_KIND_TABLE:
      return skip(reader.number(4));
    default:
      return skip(reader.left());
  }
}

void read_headers(ByteView table, ContentHeader& header) {
  for (BigEndianReader reader(table); reader.left() > 0;) {
    const std::string_view name = as_text(reader.run(reader.number(1)));
    if (const auto value = value_text(reader); value && reader.ok()) {
      header.properties.add({name, *value});
      header.stream_offset = name == kStreamOffset ? whole_number(*value) : header.stream_offset;
    } else {
      header.properties.leave_one_out();
    }
  }
}

}  // namespace

std::string with_separators_swapped(std::string_view text) {
  std::string swapped(text);
  for (char& letter : swapped) {
    if (letter == '/' || letter == '.') {
      letter = letter == '/' ? '.' : '/';
    }
  }
  return swapped;
}

Result<void> write_message(FrameWriter& writer, const connector::Outgoing& message,
                           std::string_view exchange, std::string_view cluster) {
  const mqtt::Publish& publish = message.publish;
  const std::string key = with_separators_swapped(publish.topic.text());
  if (key.size() > kShortTextBytesMax) {
    return fail(Error{"the topic is longer than the 255 bytes of a routing key"});
  }
  std::string via;
  std::vector<amqp_table_entry_t> headers;
  for (const auto& [name, value] : connector::headers_of(message, cluster, via)) {
    if (may_be_header(name)) {
      headers.push_back(text_entry(name, value));
    }
  }
  amqp_basic_properties_t basic{};
  basic._flags =
      AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG | AMQP_BASIC_TIMESTAMP_FLAG;
  basic.headers = {static_cast<int>(headers.size()), headers.data()};
  basic.delivery_mode = AMQP_DELIVERY_PERSISTENT;
  basic.timestamp = message.time_milliseconds / 1000;
  const auto set = [&](amqp_flags_t flag, amqp_bytes_t& to, std::optional<std::string_view> text) {
    if (text && text->size() <= kShortTextBytesMax) {
      basic._flags |= flag;
      to = bytes_of(*text);
    }
  };
  set(AMQP_BASIC_MESSAGE_ID_FLAG, basic.message_id, message.id);
  set(AMQP_BASIC_CONTENT_TYPE_FLAG, basic.content_type,
      publish.properties.text(PropertyId::kContentType));
  set(AMQP_BASIC_CORRELATION_ID_FLAG, basic.correlation_id,
      publish.properties.text(PropertyId::kCorrelationData));
  // This name asks for a direct reply, and closes a channel that has no consumer for it.
  if (const auto reply = publish.properties.text(PropertyId::kResponseTopic);
      reply != "amq.rabbitmq.reply-to") {
    set(AMQP_BASIC_REPLY_TO_FLAG, basic.reply_to, reply);
  }
  std::string expiration;
  if (const auto seconds = publish.message_expiry_interval;
      seconds && *seconds <= kExpirySecondsMax) {
    expiration = std::to_string(*seconds * 1000);
    set(AMQP_BASIC_EXPIRATION_FLAG, basic.expiration, expiration);
  }
  amqp_basic_publish_t fields{};
  fields.exchange = bytes_of(exchange);
  fields.routing_key = bytes_of(key);
  fields.mandatory = 1;
  if (!writer.publish(fields, basic, publish.payload)) {
    return fail(Error{"the properties are too large for a frame of RabbitMQ"});
  }
  return {};
}

std::optional<ContentHeader> read_content_header(ByteView payload, std::string_view cluster) {
  BigEndianReader reader(payload);
  static_cast<void>(reader.run(4));  // Class and weight.
  ContentHeader header{reader.number(8), connector::IncomingProperties(cluster)};
  const std::uint64_t flags = reader.number(2);
  const auto number = [&](amqp_flags_t flag, std::size_t size) {
    return (flags & flag) != 0 ? reader.number(size) : 0;
  };
  const auto text = [&](amqp_flags_t flag) { return as_text(reader.run(number(flag, 1))); };
  const auto cross = [&](amqp_flags_t flag, PropertyId id) {
    if (const std::string_view value = text(flag); !value.empty()) {
      header.properties.add(id, value);
    }
  };
  cross(AMQP_BASIC_CONTENT_TYPE_FLAG, PropertyId::kContentType);
  text(AMQP_BASIC_CONTENT_ENCODING_FLAG);
  read_headers(reader.run(number(AMQP_BASIC_HEADERS_FLAG, 4)), header);
  number(AMQP_BASIC_DELIVERY_MODE_FLAG, 1);
  number(AMQP_BASIC_PRIORITY_FLAG, 1);
  cross(AMQP_BASIC_CORRELATION_ID_FLAG, PropertyId::kCorrelationData);
  cross(AMQP_BASIC_REPLY_TO_FLAG, PropertyId::kResponseTopic);
  if (const auto milliseconds = whole_number(text(AMQP_BASIC_EXPIRATION_FLAG))) {
    const std::uint64_t seconds = *milliseconds / 1000 + (*milliseconds % 1000 != 0 ? 1 : 0);
    header.expiry_seconds =
        static_cast<std::uint32_t>(std::clamp<std::uint64_t>(seconds, 1, UINT32_MAX));
  }
  header.message_id = text(AMQP_BASIC_MESSAGE_ID_FLAG);
  if (!reader.ok()) {
    return std::nullopt;
  }
  return header;
}

std::optional<std::size_t> size_limit_in(std::string_view reply) {
  if (!reply.starts_with("PRECONDITION_FAILED - message size ")) {
    return std::nullopt;
  }
  return whole_number(reply.substr(reply.rfind(' ') + 1));
}

}  // namespace godwit::rabbitmq
