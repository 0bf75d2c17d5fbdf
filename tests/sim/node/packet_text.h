// Formats packets as readable lines.
#pragma once

#include <string>
#include <vector>

#include "broker/mqtt/codec/decoder.h"

namespace godwit::node_sim {

// Returns the complete packets at the beginning of a stream.
[[nodiscard]] std::vector<mqtt::Frame> frames_of(ByteView bytes);
// Returns one text per packet, such as "PUBLISH t/1 #17 qos 2 id 5 dup".
[[nodiscard]] std::vector<std::string> packet_texts(ByteView bytes, mqtt::ProtocolVersion version,
                                                    mqtt::Sender sender);

}  // namespace godwit::node_sim
