#include "broker/front/connections/ownership/lease_guard.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace godwit::front {

void LeaseGuard::opened(ShardId shard, records::ConnectionNumber number, Instant now) {
  Connection* connection = needs_.connections.find(number);
  if (connection == nullptr || !connection->is<Open>()) {
    return;
  }
  // P-31: the cutoff may have overtaken the answer of the shard.
  if (const auto& session = connection->slot()->in_shard;
      session != nullptr && needs_.leases.is_cut_off(shard, session->by.epoch)) {
    close(*connection);
  } else if (!needs_.leases.is_fresh(shard, now)) {
    suspend(*connection);
  }
}

void LeaseGuard::advance(Instant now) {
  std::vector<ShardId> lost_shards = needs_.leases.take_lost(now);
  std::vector<Connection*> lost;
  needs_.sessions.for_each([&](SessionSlot& slot) {
    if (slot.in_shard == nullptr) {
      return;
    }
    if (std::ranges::binary_search(lost_shards, slot.in_shard->shard) ||
        needs_.leases.is_cut_off(slot.in_shard->shard, slot.in_shard->by.epoch)) {
      lost.push_back(slot.connection);
    } else if (needs_.leases.is_fresh(slot.in_shard->shard, now)) {
      resume(*slot.connection);
    } else {
      suspend(*slot.connection);
    }
  });
  if (!lost_shards.empty()) {
    // Pending publishes are given up too, even those of disconnected clients.
    needs_.link.mail().given_up.push_back({std::move(lost_shards), needs_.settings.self});
  }
  std::ranges::for_each(lost, [this](Connection* connection) { close(*connection); });
}

void LeaseGuard::cut_off(records::ConnectionNumber number) {
  if (Connection* connection = needs_.connections.find(number);
      connection != nullptr && connection->is<Open>()) {
    close(*connection);
  }
}

void LeaseGuard::close(Connection& connection) {
  needs_.probe.lease_expired();
  needs_.wire.drop_output(connection);  // Another owner may have sent this output by now.
  needs_.lifecycle.close_silently(connection, mqtt::ReasonCode::kServerBusy);
}

void LeaseGuard::suspend(Connection& connection) {
  if (!connection.is_suspended) {
    connection.is_suspended = true;
    needs_.probe.client_suspended();
  }
}

void LeaseGuard::resume(Connection& connection) {
  if (connection.is_suspended) {
    connection.is_suspended = false;
    needs_.wire.mark_dirty(connection);
    needs_.wire.end_hold(connection);
  }
}

}  // namespace godwit::front
