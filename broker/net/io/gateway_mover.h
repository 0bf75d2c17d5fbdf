// GatewayMover takes a gateway's socket to the I/O thread that the gateway names, with its layers,
// its peer's identity and its unsent output.
//
// Owner and thread: the I/O thread.
#pragma once

#include <span>

#include "broker/gateway/gateways.h"
#include "broker/net/io/io_mail.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/socket_table.h"

namespace godwit::net {

class GatewayMover {
 public:
  struct Needs {
    front::Front& front;
    gateway::Gateways& gateways;
    SocketTable& sockets;
    IoProbe& probe;
  };
  explicit GatewayMover(const Needs& needs) : needs_(needs) {}

  // Posts the sockets that leave. The front must have no effects left, and its mail must be posted,
  // so that neither an answer nor the next request overtakes that mail.
  void send_off(std::span<IoMailbox* const> mailboxes, front::Turn& turn);
  // Gives the gateway a socket that has arrived, and that the front and the table already have.
  void take_in(front::ConnectionIndex index, GatewayMove& move, front::Turn& turn);

 private:
  [[nodiscard]] HandedOver take_out(front::ConnectionIndex index, front::Turn& turn);

  const Needs needs_;
};

}  // namespace godwit::net
