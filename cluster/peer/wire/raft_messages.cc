#include "cluster/peer/wire/raft_messages.h"

#include <utility>

#include "cluster/replica/message_codec.h"

namespace godwit::peer {

void add_message(const raft::Message& message, Frames& frames) {
  frames.add_written({.group = message.group, .term = message.term, .kind = kRaftMessage},
                     [&](Bytes& to) { replica::encode(message, to); });
}

Result<replica::Frame, Refusal> read_messages(std::span<const Frame> frames) {
  replica::Frame read;
  read.messages.reserve(frames.size());
  for (const Frame& frame : frames) {
    auto message = replica::decode_message(frame.body);
    if (frame.header.kind != kRaftMessage || !message || message->group != frame.header.group ||
        message->term != frame.header.term) {
      return fail(Refusal::kMalformedBatch);
    }
    read.messages.push_back(*std::move(message));
  }
  return read;
}

}  // namespace godwit::peer
