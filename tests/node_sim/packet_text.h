// Packets as lines for humans.
#pragma once

#include <string>
#include <vector>

#include "broker/mqtt/codec/decoder.h"

namespace godwit::node_sim {

// The whole packets at the beginning of a stream.
[[nodiscard]] std::vector<mqtt::Frame> frames_of(ByteView bytes);
// "PUBLISH t/1 #17 qos 2 id 5 dup", one each.
[[nodiscard]] std::vector<std::string> packet_texts(ByteView bytes, mqtt::ProtocolVersion version,
                                                    mqtt::Sender sender);

}  // namespace godwit::node_sim
