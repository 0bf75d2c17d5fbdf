// Formats a received message as JSON, for `godwit sub --json` and the HTTP door. The code is pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/mqtt/codec/packet.h"

namespace godwit::client {

// Returns one line: topic, qos, retain, payload (payload_base64 if it is not UTF-8), and the
// properties that the message has.
[[nodiscard]] std::string message_json(const mqtt::Publish& message);

// Returns a property's name in snake_case: "Content Type" becomes content_type.
[[nodiscard]] std::string json_name(mqtt::PropertyId id);
// Quotes and escapes a text. Bytes that are not UTF-8 become U+FFFD.
[[nodiscard]] std::string json_string(std::string_view text);

}  // namespace godwit::client
