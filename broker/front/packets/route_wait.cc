#include "broker/front/packets/route_wait.h"

#include <utility>

namespace godwit::front {

bool RouteWait::holds(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (leases_->knows_all_routes(now) || !connection.is<Open>() || !is_acknowledged_publish(frame)) {
    return false;
  }
  first_asked_ = std::min(first_asked_, now);
  if (now >= end()) {
    return false;
  }
  connection.waits_for_shards = true;
  waiting_.push_back(connection.id);
  return true;
}

void RouteWait::advance(Instant now) {
  if (waiting_.empty() || (!leases_->knows_all_routes(now) && now < end())) {
    return;
  }
  for (const ConnectionId& id : std::exchange(waiting_, {})) {
    if (Connection* connection = connections_->find(id)) {
      connection->waits_for_shards = false;
      wire_->end_hold(*connection);
    }
  }
}

}  // namespace godwit::front
