// Says what a message of MQTT is in RabbitMQ, and the reverse. The code is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/connector/kinds/headers.h"
#include "broker/connector/kinds/rabbitmq/frames.h"

namespace godwit::rabbitmq {

// This is the name of a header and of a consumer's argument.
inline constexpr std::string_view kStreamOffset = "x-stream-offset";

// Turns a topic into a routing key, or back. A dot becomes a slash, so that it makes no new level.
[[nodiscard]] std::string with_separators_swapped(std::string_view text);

// Writes the message as persistent and mandatory. The error says why AMQP cannot carry it.
Result<void> write_message(FrameWriter& writer, const connector::Outgoing& message,
                           std::string_view exchange, std::string_view cluster);

struct ContentHeader {
  std::uint64_t body_bytes = 0;
  connector::IncomingProperties properties;
  std::string message_id = {};
  std::optional<std::uint32_t> expiry_seconds = {};
  std::optional<std::uint64_t> stream_offset = {};
};

// Returns nothing for a malformed frame. It never enters a nested table, as the library would:
// any publisher chooses their depth.
[[nodiscard]] std::optional<ContentHeader> read_content_header(ByteView payload,
                                                               std::string_view cluster);

// Finds the limit in the text with which RabbitMQ closes a channel for a message that is too large.
[[nodiscard]] std::optional<std::size_t> size_limit_in(std::string_view reply);

}  // namespace godwit::rabbitmq
