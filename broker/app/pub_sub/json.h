// Formats a message as JSON, in the two forms that `godwit sub` prints. The code is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/mqtt/codec/packet.h"

namespace godwit::app {

// Returns the object for --json: topic, qos, retain, payload (payload_base64 if it is not UTF-8),
// and the properties that the message has.
[[nodiscard]] std::string message_json(const mqtt::Publish& message);

// Returns the object for %j and %J, with the names that mosquitto_sub uses. With `embeds_payload`
// the payload is a JSON value instead of a string, and there is no result if it is not valid JSON.
[[nodiscard]] std::optional<std::string> mosquitto_json(const mqtt::Publish& message,
                                                        std::string_view time, bool embeds_payload);

// Lays out valid JSON on one line, or with a line for each member and tabs as indentation.
[[nodiscard]] std::string lay_out_json(std::string_view json, bool pretty);

}  // namespace godwit::app
