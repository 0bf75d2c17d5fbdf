// Translates between the sections of an AMQP message (part 3.2) and an MQTT message.
// docs/amqp.md has the table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/time.h"
#include "broker/gateway/amqp/common/refusal.h"
#include "broker/mqtt/types/limits.h"
#include "broker/mqtt/types/types.h"

namespace godwit::amqp {

struct Message {
  std::string topic;
  Bytes properties;  // They are checked, and in MQTT's wire format.
  Bytes payload;
  std::optional<std::uint32_t> expiry_seconds;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  bool asks_for_queue = false;  // JMS has said that `to` names a queue.

  [[nodiscard]] std::size_t memory_bytes() const {
    return sizeof(Message) + topic.size() + properties.size() + payload.size();
  }
};

inline constexpr std::string_view kRetainAnnotation = "x-opt-retain";
inline constexpr std::string_view kJmsDestinationAnnotation = "x-opt-jms-dest";  // 0 is a queue.
// These user properties carry what MQTT has no field for.
inline constexpr std::string_view kBodyName = "amqp-body";
inline constexpr std::string_view kMessageIdName = "amqp-message-id";
inline constexpr std::string_view kMessageIdTypeName = "amqp-message-id-type";
inline constexpr std::string_view kCorrelationIdTypeName = "amqp-correlation-id-type";
inline constexpr std::string_view kSubjectName = "amqp-subject";
inline constexpr std::string_view kContentEncodingName = "amqp-content-encoding";
inline constexpr std::string_view kGroupIdName = "amqp-group-id";

// If `topic` is empty, the message has to name one.
[[nodiscard]] Result<Message, Refusal> read_message(ByteView sections, std::string_view topic,
                                                    const mqtt::CodecLimits& limits);

void write_message(const Message& message, std::uint32_t delivery_count,
                   std::optional<Duration> time_to_live, Bytes& out);

}  // namespace godwit::amqp
