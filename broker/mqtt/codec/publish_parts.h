// These functions change the topics of an encoded PUBLISH without decoding it. They check only that
// the parts lie within the packet. Whatever else was wrong with it stays wrong, for the decoder.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/frame.h"
#include "broker/mqtt/types/property.h"

namespace godwit::mqtt {

// The positions count from the start of the packet's body.
struct PublishParts {
  std::size_t topic_size = 0;
  // The rest is set only if the packet has a Response Topic.
  std::size_t list_size_at = 0;
  std::size_t list_at = 0;
  std::size_t list_size = 0;
  std::size_t response_at = 0;
  std::size_t response_size = 0;
};

namespace publish_parts {

inline std::size_t size_at(ByteView bytes, std::size_t at) {
  return std::to_integer<std::size_t>(bytes[at]) << 8U |
         std::to_integer<std::size_t>(bytes[at + 1]);
}
inline std::byte* write_size(std::byte* at, std::size_t size) {
  *at++ = std::byte(static_cast<std::uint8_t>(size >> 8U));
  *at++ = std::byte(static_cast<std::uint8_t>(size));
  return at;
}
inline std::byte* write_varint(std::byte* at, std::size_t number) {
  for (; number >= 0x80; number >>= 7U) {
    *at++ = std::byte(static_cast<std::uint8_t>(number | 0x80U));
  }
  *at++ = std::byte(static_cast<std::uint8_t>(number));
  return at;
}

// Looks for the Response Topic in the list whose size stands at `parts.list_size_at`.
[[nodiscard]] bool read_list(ByteView body, PublishParts& parts);

}  // namespace publish_parts

// Returns false if the packet is malformed.
[[nodiscard]] inline bool find_parts(const Frame& frame, bool has_properties, PublishParts& parts) {
  if (frame.body.size() < 2) {
    return false;
  }
  parts.topic_size = publish_parts::size_at(frame.body, 0);
  if (!has_properties) {
    return 2 + parts.topic_size <= frame.body.size();
  }
  parts.list_size_at = 2 + parts.topic_size + ((frame.flags & 0x06U) != 0 ? 2 : 0);
  return parts.list_size_at < frame.body.size() && (frame.body[parts.list_size_at] == std::byte{} ||
                                                    publish_parts::read_list(frame.body, parts));
}

// Writes the fixed header of a PUBLISH and the size of its topic. Returns the place of the topic.
inline constexpr std::size_t kPublishStartBytesMax = 7;
inline std::byte* write_publish_start(std::byte* at, unsigned flags, std::size_t remaining_length,
                                      std::size_t topic_size) {
  *at++ = std::byte(static_cast<unsigned>(PacketType::kPublish) << 4U | flags);
  return publish_parts::write_size(publish_parts::write_varint(at, remaining_length), topic_size);
}

// The next two functions point `frame` to a changed copy in `buffer`, which only grows. The caller
// has checked that the topics fit.
inline void prefix_topic(Frame& frame, const PublishParts& parts, std::string_view prefix,
                         Bytes& buffer) {
  const ByteView rest = frame.body.subspan(2);
  const std::size_t remaining = frame.body.size() + prefix.size();
  if (buffer.size() < remaining + kPublishStartBytesMax) [[unlikely]] {
    buffer.resize(remaining + kPublishStartBytesMax);
  }
  std::byte* const start = buffer.data();
  std::byte* const topic =
      write_publish_start(start, frame.flags, remaining, prefix.size() + parts.topic_size);
  frame.body = {topic - 2, remaining};
  frame.bytes = {start, topic - 2 + remaining};
  std::memcpy(topic, prefix.data(), prefix.size());
  std::memcpy(topic + prefix.size(), rest.data(), rest.size());
}

struct TopicsChange {
  std::string_view before_topic = "";
  std::string_view before_response = "";
  std::size_t response_cut = 0;  // The Response Topic loses so many bytes at its start.
};
void change_topics(Frame& frame, const PublishParts& parts, const TopicsChange& change,
                   Bytes& buffer);

}  // namespace godwit::mqtt
