// The ClientMover chooses the clients that a rebalance sends to other nodes. It begins with those
// that notice it least: a persistent session misses no message, and a will would be published.
//
// Only clients that were connected when the rebalance began are moved, so none is moved twice.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/front/connections/lifecycle.h"

namespace godwit::front {

class ClientMover {
 public:
  ClientMover(ConnectionTable& connections, Lifecycle& lifecycle)
      : connections_(connections), lifecycle_(lifecycle) {}

  void take(const records::MoveClients& order);

 private:
  void list_clients();

  ConnectionTable& connections_;
  Lifecycle& lifecycle_;
  std::uint64_t rebalance_ = 0;
  std::vector<ConnectionId> movable_;  // The next one to move is the last.
};

}  // namespace godwit::front
