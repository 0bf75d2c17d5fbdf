// Some brokers forward properties that the standard forbids, such as a Response Topic with a
// wildcard. A persistent session would get such a message again after each refusal. Private to the
// room.
#pragma once

#include <optional>

#include "broker/mqtt/codec/decoder.h"

namespace godwit::client {

// Reads a PUBLISH of 5.0 without its invalid properties. The others are copied into `kept`.
// Returns nothing if the frame is another packet, or is wrong in another way.
[[nodiscard]] std::optional<mqtt::Publish> salvage(const mqtt::Frame& frame,
                                                   mqtt::DecodeContext context, Bytes& kept);

}  // namespace godwit::client
