// Writes to sockets: at the end of a turn, every connection that has output gets one send.
//
// The thread waits for writability only after a short send. Until the socket is writable, output
// collects in the write buffer, and the front's limits apply.
//
// Owner and thread: the I/O thread.
#pragma once

#include <sys/uio.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "broker/front/front.h"
#include "broker/gateway/gateways.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/closer.h"
#include "broker/net/sockets/socket_table.h"

namespace godwit::net {

class Flusher {
 public:
  struct Needs {
    front::Front& front;
    gateway::Gateways& gateways;
    SocketTable& sockets;
    Closer& closer;
    StreamBuffers& buffers;
    const Clock& clock;
    IoProbe& probe;
  };
  explicit Flusher(const Needs& needs) : needs_(needs) {}

  // Numbers the turn, so that sent_this_turn can tell whether bytes were sent in it.
  void begin_turn() { turn_number_ = turn_number_ == UINT32_MAX ? 1 : turn_number_ + 1; }
  [[nodiscard]] bool sent_this_turn(front::ConnectionIndex index) const {
    return needs_.sockets.at(index).last_sent_turn == turn_number_;
  }

  // Flushes each connection that the front lists as dirty, unless it already waits for writability.
  // Returns false if the list was empty.
  bool flush_dirty(front::Turn& turn);
  void flush(front::ConnectionIndex index, front::Turn& turn);
  // The socket is writable again.
  void writable(front::ConnectionIndex index, front::Turn& turn);

 private:
  enum class Outcome : std::uint8_t { kAllSent, kWait, kFailed };

  // A write buffer holds 64 chunks of 16 KiB by default.
  static constexpr std::size_t kChunksMax = 64;
  // Limits consecutive sends to one connection when the front refills its write buffer. The rest
  // waits for the next turn, so that one fast reader of a long queue does not delay the others.
  static constexpr unsigned kSendsMax = 4;

  void check_leases(front::Turn& turn);
  void send(front::ConnectionIndex index, front::Turn& turn);
  Outcome send_plain(front::ConnectionIndex index, front::Turn& turn);
  Outcome send_encoded(front::ConnectionIndex index, front::Turn& turn);
  Outcome send_unsent(front::ConnectionIndex index);
  // Returns the number of bytes that the socket took: 0 if it is full, -1 if it has failed.
  ssize_t write(front::ConnectionIndex index, std::span<const ByteView> chunks);

  const Needs needs_;
  std::uint32_t turn_number_ = 0;
  // These buffers are reused from turn to turn.
  std::vector<front::ConnectionIndex> dirty_;
  std::array<ByteView, kChunksMax> chunks_;
  std::array<iovec, kChunksMax> vectors_{};
};

}  // namespace godwit::net
