// Encodes Raft messages as frames of the raft stream. Each message is one frame of kind 1, whose
// body is defined by cluster/replica/message_codec.h. The functions are pure, and any thread may
// call them.
#pragma once

#include <cstdint>
#include <span>

#include "cluster/peer/wire/frame.h"
#include "cluster/replica/ports/transport.h"

namespace godwit::peer {

inline constexpr std::uint16_t kRaftMessage = 1;

void add_message(const raft::Message& message, Frames& frames);

// Decodes the messages of a batch. One malformed message fails the batch: its sender is broken.
[[nodiscard]] Result<replica::Frame, Refusal> read_messages(std::span<const Frame> frames);

}  // namespace godwit::peer
