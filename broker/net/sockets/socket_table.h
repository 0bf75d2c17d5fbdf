// SocketTable holds the sockets of one I/O thread, under the front's connection indexes.
//
// A slot is filled only while no events of a wait are being handled, so an event is never applied
// to a newer connection in the same slot (see IoThread::turn).
//
// Owner and thread: the I/O thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/front/common/ids.h"
#include "broker/gateway/gateway.h"
#include "broker/net/layers/stream.h"
#include "broker/net/sockets/owned_socket.h"
#include "broker/net/sockets/poller.h"
#include "broker/net/sockets/rest.h"

namespace godwit::net {

// The state of a socket; sockets/closer.h describes the transitions.
enum class SocketState : std::uint8_t {
  kFree,
  kOpen,       // The front knows the connection.
  kLost,       // The socket has failed or the peer has closed it; the front is told in this turn.
  kClosing,    // The front has dropped the connection; output waits for at most the grace time.
  kLingering,  // Output is sent and shut down; input is discarded until the peer closes.
};

// The handshake state of a socket's layers.
enum class HandshakeState : std::uint8_t {
  kNone,      // There is no handshake, or it is done.
  kExpected,  // The peer has sent nothing yet.
  kQueued,    // The peer has sent bytes, and the handshake waits in the queue.
  kBegun,
};

struct Socket {
  OwnedSocket handle;
  Rest rest;
  std::unique_ptr<Stream> stream;    // Null for plain TCP.
  std::uint32_t generation = 0;      // Counts the connections of this slot.
  std::uint32_t last_sent_turn = 0;  // Number of the turn of the last send; 0 means none so far.
  std::uint16_t listener = 0;
  SocketState state = SocketState::kFree;
  Interest interest = Interest::kNone;
  bool peer_closed = false;  // The peer's direction has ended; ours may still be open.
  HandshakeState handshake = HandshakeState::kNone;
  bool was_queued = false;          // The handshake's timeout starts when it leaves the queue.
  bool stream_over = false;         // A layer has ended the stream; earlier input may still wait.
  gateway::GatewayId gateway = {};  // It takes the input instead of the front.
  bool failed = false;              // The socket has failed in both directions.
};
// This is the room's share of the 700 bytes that an idle connection may cost (docs/performance.md).
static_assert(sizeof(Socket) <= 72);

class SocketTable {
 public:
  // `poller` outlives the table.
  explicit SocketTable(Poller& poller) : poller_(&poller) {}

  // Fills the slot and polls for input. If the poller is full, returns false and the caller keeps
  // `handle`.
  [[nodiscard]] bool open(front::ConnectionIndex index, OwnedSocket& handle);
  // Returns false for a connection that has ended, and for a gateway's local client.
  [[nodiscard]] bool has(front::ConnectionIndex index) const {
    return index.value() < sockets_.size() && at(index).state != SocketState::kFree;
  }
  [[nodiscard]] Socket& at(front::ConnectionIndex index) { return sockets_[index.value()]; }
  [[nodiscard]] const Socket& at(front::ConnectionIndex index) const {
    return sockets_[index.value()];
  }
  // Only these functions change the poller's interest; they call the poller only for a real change.
  void set_reading(front::ConnectionIndex index, bool on) { set(index, Interest::kRead, on); }
  void set_writing(front::ConnectionIndex index, bool on) { set(index, Interest::kWrite, on); }
  void set_muted(front::ConnectionIndex index, bool on) { set(index, Interest::kMuted, on); }
  [[nodiscard]] bool waits_to_write(front::ConnectionIndex index) const;

  // Closes the socket, drops its buffered bytes, and frees the slot.
  void close(front::ConnectionIndex index);
  // Frees the slot like `close`, but returns the socket open.
  [[nodiscard]] OwnedSocket take(front::ConnectionIndex index);

  [[nodiscard]] std::size_t count() const { return count_; }
  // Returns one past the highest slot that was ever filled.
  [[nodiscard]] std::uint32_t slots() const { return static_cast<std::uint32_t>(sockets_.size()); }

 private:
  void set(front::ConnectionIndex index, Interest which, bool on);

  Poller* const poller_;
  std::vector<Socket> sockets_;
  std::size_t count_ = 0;
};

}  // namespace godwit::net
