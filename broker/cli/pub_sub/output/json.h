// Formats a message as the JSON of mosquitto_sub, and lays JSON out. The code is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/mqtt/codec/packet.h"

namespace godwit::cli {

// Returns the object for %j and %J, with the names that mosquitto_sub uses. With `embeds_payload`
// the payload is a JSON value instead of a string, and there is no result if it is not valid JSON.
[[nodiscard]] std::optional<std::string> mosquitto_json(const mqtt::Publish& message,
                                                        std::string_view time, bool embeds_payload);

// Lays out valid JSON on one line, or with a line for each member and tabs as indentation.
[[nodiscard]] std::string lay_out_json(std::string_view json, bool pretty);

}  // namespace godwit::cli
