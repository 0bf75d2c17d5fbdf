// Formats packets as readable lines.
#pragma once

#include <string>
#include <vector>

#include "broker/mqtt/codec/decoder.h"

namespace godwit::cluster_sim {

// Returns the complete packets at the beginning of a stream.
[[nodiscard]] std::vector<mqtt::Frame> frames_of(ByteView bytes);
// Returns a text such as "PUBLISH t/1 #17 qos 2 id 5 dup".
[[nodiscard]] std::string packet_text(const mqtt::Frame& frame, const mqtt::DecodeContext& context);

}  // namespace godwit::cluster_sim
