// Builds this node's status and takes the statuses of all nodes (P-20).
#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

records::NodeStatus ShardServer::status() const {
  records::NodeStatus status{.is_leaving = leaving_,
                             .waits_for_disk = waits_for_disk(ports_.clock.now()),
                             .lacks_space = lacks_space_,
                             .clients = clients_,
                             .shards_led = static_cast<std::uint64_t>(std::ranges::count_if(
                                 replicas_, [](const auto& one) { return one.second->leads(); })),
                             .routes_version = node_routes_.version(),
                             .routes_digest = node_routes_.digest()};
  std::ranges::copy_if(peer_sessions_.partners(), std::back_inserter(status.reached),
                       [&](NodeId one) { return peer_sessions_.is_open(one); });
  return status;
}

void ShardServer::hear(const std::vector<records::NodeStatus>& statuses) {
  const Instant now = ports_.clock.now();
  for (const records::NodeStatus& status : statuses) {
    if (gossip_.hear(status, now) && node_routes_.differ(status)) {
      // A new peer session makes the two nodes exchange all their routes again.
      probe_.node_routes_differed();
      peer_sessions_.lost(status.node);
    }
  }
}

void ShardServer::leave() {
  leaving_ = true;
  gossip_.say(status());
  for (const NodeId node : peer_sessions_.partners()) {
    leases_.ask_again(node);  // The status travels with the lease request.
  }
}

}  // namespace godwit::shard_server
