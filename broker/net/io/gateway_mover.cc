#include "broker/net/io/gateway_mover.h"

#include <utility>

namespace godwit::net {

using front::ConnectionIndex;

void GatewayMover::send_off(std::span<IoMailbox* const> mailboxes, front::Turn& turn) {
  needs_.gateways.clients().leaving().work_off([&](ConnectionIndex index) {
    // The connection may have ended since, and another one may have its slot.
    const Socket& socket = needs_.sockets.at(index);
    if (socket.state != SocketState::kOpen || socket.gateway == gateway::GatewayId::kNone) {
      return;
    }
    if (auto luggage = needs_.gateways.at(socket.gateway, turn.now).depart(index)) {
      IoMailbox& mailbox = *mailboxes[luggage->to.value()];
      HandedOver moved = take_out(index, turn);
      moved.of_gateway->luggage = std::move(luggage);
      // The number of connections bounds these items. Only a thread that has ended refuses them.
      mailbox.post_always(std::move(moved));
    }
  });
}

HandedOver GatewayMover::take_out(ConnectionIndex index, front::Turn& turn) {
  Socket& socket = needs_.sockets.at(index);
  const front::Connection& connection = needs_.front.at(index);
  HandedOver moved;
  moved.of_gateway = std::make_unique<GatewayMove>();
  GatewayMove& move = *moved.of_gateway;
  move.gateway = socket.gateway;
  move.peer.address = connection.address;
  move.peer.certificate_name = connection.certificate_name();
  move.peer.certificate_chain = connection.certificate_chain();
  for (ByteView chunk; connection.write_buffer.gather({&chunk, 1}) == 1;) {
    move.output += as_text(chunk);
    needs_.front.written(index, chunk.size(), turn);
  }
  moved.listener = socket.listener;
  moved.stream = std::move(socket.stream);
  moved.socket = needs_.sockets.take(index);
  needs_.front.lost(index, turn);
  needs_.front.release(index);
  needs_.probe.socket_closed();
  return moved;
}

void GatewayMover::take_in(ConnectionIndex index, GatewayMove& move, front::Turn& turn) {
  Socket& socket = needs_.sockets.at(index);
  socket.gateway = move.gateway;
  needs_.front.identified(index, std::move(move.peer), turn);
  needs_.front.gateway_port().write(index, move.output);
  if (socket.stream != nullptr && !socket.stream->unsent().empty()) {
    needs_.sockets.set_writing(index, true);
  }
  needs_.gateways.at(move.gateway, turn.now)
      .arrive(index, socket.listener, std::move(move.luggage));
}

}  // namespace godwit::net
