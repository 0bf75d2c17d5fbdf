// Ends the connections of an I/O thread whose certificates a new list revokes. A handshake that
// ends later gets no login, because the front has the lists too.
//
// Thread: the I/O thread.
#pragma once

#include "base/telemetry/log.h"
#include "broker/net/io/io_mail.h"
#include "broker/net/sockets/closer.h"

namespace godwit::net {

struct RevocationSweep {
  static constexpr std::uint32_t kSlotsPerTurn = 256;

  front::Front& front;
  const SocketTable& sockets;
  Closer& closer;
  IoMailbox& mailbox;
  IoProbe& probe;
  const Log& log;

  // Does the work of one turn, and leaves the rest in the thread's mailbox.
  void step(const Revocations& news, front::Turn& turn) const;
};

}  // namespace godwit::net
