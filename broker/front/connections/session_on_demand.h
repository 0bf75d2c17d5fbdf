// Opens a session on demand for a clean client that only its shard's leader knows (P-12). A client
// needs a session in the shard to subscribe, or to publish at QoS 2. Its input is paused until the
// session exists.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/common/probe.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/fanout/subscriptions.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/connection.h"
#include "broker/front/state/session_table.h"
#include "broker/mqtt/frame.h"

namespace godwit::front {

class SessionOnDemand {
 public:
  SessionOnDemand(const FrontSettings& settings, Subscriptions& subscriptions, ShardLink& link,
                  Wire& wire, FrontProbe& probe)
      : self_(settings.self),
        subscriptions_(&subscriptions),
        link_(&link),
        wire_(&wire),
        probe_(&probe) {}

  // Returns true if this packet must wait for a ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame);
  // Resumes the client after the shard has opened its session under the ownership `by`.
  void entered(SessionSlot& slot, const records::Owned& by);

 private:
  const ThreadIndex self_;
  Subscriptions* subscriptions_;
  ShardLink* link_;
  Wire* wire_;
  FrontProbe* probe_;
};

}  // namespace godwit::front
