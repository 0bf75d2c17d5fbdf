// The port for sending on the streams.
#pragma once

#include <functional>

#include "cluster/peer/flow/send_queue.h"
#include "cluster/peer/wire/frame.h"

namespace godwit::peer {

// Any thread may call a Sender. Peers and the tests implement it.
class Sender {
 public:
  virtual ~Sender() = default;

  // Never blocks. The Receiver gets the outcome under `token`. Returns false if too much is pending
  // or the streams have stopped; `frames` is then unchanged and no outcome follows. Pass all frames
  // of a turn for one peer and stream in one call.
  [[nodiscard]] virtual bool send(NodeId to, StreamKind stream, SendToken token,
                                  Frames& frames) = 0;
  // Runs `task` on the thread that sends to this node, after earlier tasks. Returns false if too
  // many wait. The caller bounds their memory.
  [[nodiscard]] virtual bool run_for(NodeId to, std::function<void()> task) = 0;
};

}  // namespace godwit::peer
