// Closes connections, whichever side began the close.
//
//   kOpen ──peer closed, error──► kLost ──settle: front.lost──┐
//     └──────────── the effect CloseConnection ───────────────┤
//                                                             ├─► kClosing    output is unsent
//                                                             ├─► kLingering  until the peer closes
//                                                             └─► kFree       front.release
//
// kClosing and kLingering together last at most the grace time. A lost connection is noticed during
// a turn but reported to the front at its end, after the turn's effects have been carried out. Only
// then is it certain that the front has not dropped the connection by itself. kLingering exists
// because close() on a socket with unread input resets the connection, and the peer's kernel may
// then discard the DISCONNECT that gives the reason.
//
// Owner and thread: the I/O thread.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "base/time.h"
#include "broker/front/front.h"
#include "broker/gateway/gateways.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/socket_table.h"

namespace godwit::net {

class Closer {
 public:
  struct Needs {
    front::Front& front;
    gateway::Gateways& gateways;
    SocketTable& sockets;
    IoProbe& probe;
  };
  Closer(const Needs& needs, Duration grace) : needs_(needs), grace_(grace) {}

  // The peer has closed its sending direction; pending output may still reach it.
  void peer_closed(front::ConnectionIndex index);
  // A layer has ended the stream; its final bytes are not sent yet.
  void stream_ended(front::ConnectionIndex index);
  // The socket has failed and cannot be used any more.
  void failed(front::ConnectionIndex index);
  // Sending has failed. Input that has already arrived is read first: it may hold a DISCONNECT.
  void write_failed(front::ConnectionIndex index);

  // Closes a connection that the front has dropped. `said_something` means that bytes were sent in
  // this turn, which the peer should get to read. If the state is kClosing afterwards, the caller
  // flushes the connection.
  void close(front::ConnectionIndex index, bool said_something, Instant now);
  // Tells the front about the connections lost in this turn. Returns true if there were any.
  bool settle(front::Turn& turn);

  // A closing connection has sent all its output.
  void all_sent(front::ConnectionIndex index);
  // Discards the input of a closing connection, or leaves it unread.
  void discard_input(front::ConnectionIndex index);

  // Closes the connections whose grace time has expired.
  void expire(Instant now);
  // Returns when `expire` should be called next, or kNever if nothing is closing.
  [[nodiscard]] Instant next_deadline() const;
  // Closes all remaining sockets when the thread ends.
  void close_all();

 private:
  struct Deadline {
    Instant at;
    front::ConnectionIndex index;
    std::uint32_t generation;  // The slot's generation: the connection may have ended meanwhile.
  };

  void lose(front::ConnectionIndex index);
  [[nodiscard]] bool has_unsent(front::ConnectionIndex index);
  void begin_grace(front::ConnectionIndex index, Instant now);
  void finish(front::ConnectionIndex index);

  const Needs needs_;
  const Duration grace_;
  std::vector<front::ConnectionIndex> lost_;
  std::deque<Deadline> deadlines_;  // Sorted, since all connections have the same grace time.
};

}  // namespace godwit::net
