#include "broker/mqtt/codec/publish_parts.h"

#include "broker/mqtt/codec/writer.h"

namespace godwit::mqtt {
namespace {

// Returns the place behind a variable byte integer, or SIZE_MAX if it is cut off, too long or
// padded.
std::size_t skip_varint(ByteView bytes, std::size_t at, std::size_t& number) {
  number = 0;
  for (unsigned shift = 0; at < bytes.size() && shift < 28; shift += 7) {
    const auto byte = std::to_integer<std::size_t>(bytes[at++]);
    number |= (byte & 0x7FU) << shift;
    if (byte < 0x80) {
      return byte == 0 && shift != 0 ? SIZE_MAX : at;
    }
  }
  return SIZE_MAX;
}

std::size_t skip_text(ByteView bytes, std::size_t at) {
  return at < bytes.size() - 1 ? at + 2 + publish_parts::size_at(bytes, at) : SIZE_MAX;
}

}  // namespace

bool publish_parts::read_list(ByteView body, PublishParts& parts) {
  parts.list_at = skip_varint(body, parts.list_size_at, parts.list_size);
  if (parts.list_at > body.size() || parts.list_size > body.size() - parts.list_at) {
    return false;
  }
  body = body.first(parts.list_at + parts.list_size);
  std::size_t at = parts.list_at;
  for (std::size_t unused = 0; at < body.size();) {
    switch (static_cast<PropertyId>(body[at++])) {
      case PropertyId::kResponseTopic:
        if (skip_text(body, at) > body.size()) {
          return false;
        }
        parts.response_at = at + 2;
        parts.response_size = size_at(body, at);
        return parts.response_size != 0;
      case PropertyId::kPayloadFormatIndicator:
        at += 1;
        break;
      case PropertyId::kTopicAlias:
        at += 2;
        break;
      case PropertyId::kMessageExpiryInterval:
        at += 4;
        break;
      case PropertyId::kSubscriptionIdentifier:
        at = skip_varint(body, at, unused);
        break;
      case PropertyId::kUserProperty:
        at = skip_text(body, at);
        [[fallthrough]];
      case PropertyId::kContentType:
      case PropertyId::kCorrelationData:
        at = skip_text(body, at);
        break;
      default:
        return false;
    }
  }
  return at == body.size();
}

void change_topics(Frame& frame, const PublishParts& parts, const TopicsChange& change,
                   Bytes& buffer) {
  const ByteView body = frame.body;
  const auto changed = [&](std::size_t size) {
    return size + change.before_response.size() - change.response_cut;
  };
  const std::size_t list_size = changed(parts.list_size);
  const std::size_t remaining = changed(body.size()) + change.before_topic.size() +
                                varint_size(static_cast<std::uint32_t>(list_size)) -
                                (parts.list_at - parts.list_size_at);
  if (buffer.size() < remaining + kPublishStartBytesMax) {
    buffer.resize(remaining + kPublishStartBytesMax);
  }
  std::byte* at = write_publish_start(buffer.data(), frame.flags, remaining,
                                      change.before_topic.size() + parts.topic_size);
  frame.body = {at - 2, remaining};
  frame.bytes = {buffer.data(), at - 2 + remaining};
  const auto copy = [&](ByteView bytes) {
    std::memcpy(at, bytes.data(), bytes.size());
    at += bytes.size();
  };
  copy(as_bytes(change.before_topic));
  copy(body.subspan(2, parts.list_size_at - 2));
  at = publish_parts::write_varint(at, list_size);
  copy(body.subspan(parts.list_at, parts.response_at - 2 - parts.list_at));
  at = publish_parts::write_size(at, changed(parts.response_size));
  copy(as_bytes(change.before_response));
  copy(body.subspan(parts.response_at + change.response_cut));
}

}  // namespace godwit::mqtt
