// Pauses publishers while this front's lease on the routes of some shard has expired (P-1). Without
// the lease, every QoS 1 and 2 publish has to go to all shards, and nearly always finds no
// subscriber there. After a node failure that is many times the usual load, and it would delay the
// election of new leaders. So the front reads no more from a publisher until the routes are known
// again, or have been missing for kPatience.
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <vector>

#include "broker/front/delivery/wire.h"
#include "broker/front/shards/held_leases.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/frame.h"

namespace godwit::front {

// Returns true for a PUBLISH at QoS 1 or 2, which goes to shards.
[[nodiscard]] inline bool is_acknowledged_publish(const mqtt::Frame& frame) {
  constexpr unsigned kQosBits = 0x06;
  return frame.type == mqtt::PacketType::kPublish && (frame.flags & kQosBits) != 0;
}

class RouteWait {
 public:
  RouteWait(const HeldLeases& leases, ConnectionTable& connections, Wire& wire)
      : leases_(&leases), connections_(&connections), wire_(&wire) {}

  // Returns true if the packet must wait for a ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Resumes the waiting connections if all routes are known or the wait has timed out.
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const { return waiting_.empty() ? kNever : end(); }

 private:
  // After this time publishers proceed without the routes: a shard that is silent for so long may
  // have lost more than its leader.
  static constexpr Duration kPatience = std::chrono::seconds(5);

  [[nodiscard]] Instant end() const {
    return std::max(leases_->all_known_until(), first_asked_) + kPatience;
  }

  const HeldLeases* leases_;
  ConnectionTable* connections_;
  Wire* wire_;
  Instant first_asked_ = kNever;  // Starts the timeout if the routes have never been known.
  std::vector<ConnectionId> waiting_;
};

}  // namespace godwit::front
