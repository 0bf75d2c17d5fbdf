#include "broker/front/connections/steering/client_mover.h"

#include <array>
#include <utility>

namespace godwit::front {

void ClientMover::take(const records::MoveClients& order) {
  if (std::exchange(rebalance_, order.rebalance) != order.rebalance) {
    movable_ = std::vector<ConnectionId>();
    if (rebalance_ != 0) {
      list_clients();
    }
  }
  for (std::uint32_t left = order.count; left > 0 && !movable_.empty(); movable_.pop_back()) {
    Connection* connection = connections_.find(movable_.back());
    if (connection != nullptr && connection->is<Open>()) {
      lifecycle_.move(*connection, order.server_reference);
      --left;
    }
  }
}

void ClientMover::list_clients() {
  std::array<std::vector<ConnectionId>, 4> by_ease;
  connections_.for_each([&](const Connection& connection) {
    // An HTTP client would not follow the reference to another node.
    if (const SessionSlot* slot = connection.slot();
        slot != nullptr && !connection.is_local && !connection.is_connector) {
      const bool has_will = slot->in_shard != nullptr && slot->in_shard->will;
      const bool persists = slot->session.expiry_interval_seconds > 0;
      by_ease.at((has_will ? 0U : 2U) + (persists ? 1U : 0U)).push_back(connection.id);
    }
  });
  for (const std::vector<ConnectionId>& some : by_ease) {
    movable_.append_range(some);
  }
}

}  // namespace godwit::front
