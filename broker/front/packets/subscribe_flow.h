// Handles SUBSCRIBE and UNSUBSCRIBE (sections 3.8 to 3.11).
//
// SUBACK is a barrier: a publish that is acknowledged after it reaches this subscriber from every
// thread and node (P-1). So the other fronts are told of the new routes, and SUBACK and retained
// messages wait until all fronts have confirmed. If the session is in a shard, its subscriptions
// are committed there first, so by the SUBACK all fronts know that publishes must go to that shard.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/packets/subscribe_order.h"
#include "broker/front/shards/pending_retained.h"

namespace godwit::front {

class SubscribeFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    ConnectionTable& connections;
    Subscriptions& subscriptions;
    Delivery& delivery;
    Retained& retained;
    const LongFanouts& long_fanouts;
    const PendingRetained& pending_retained;
    Mailroom& mailroom;
    Lifecycle& lifecycle;
    ShardLink& link;
    SubscribeOrder& order;
    Wire& wire;
    FrontProbe& probe;
  };
  explicit SubscribeFlow(const Needs& needs) : needs_(needs) {}

  void subscribe(Connection& connection, const mqtt::Frame& frame, Instant now);
  void unsubscribe(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Counts one confirmation that the routes of a SUBSCRIBE are known.
  void route_confirmed(std::uint64_t barrier);
  // These two functions handle the reply of the session's shard: the request is committed, or
  // refused.
  void committed(std::uint64_t barrier);
  void not_committed(std::uint64_t barrier, Instant now);

 private:
  struct Waiting {
    ConnectionId connection;
    mqtt::PacketId packet_id;
    bool unsubscribes = false;
    bool is_asked = false;         // True if a request went to the session's shard.
    std::uint32_t identifier = 0;  // Subscription Identifier of the packet; 0: none.
    Bytes reason_codes;
    std::vector<std::uint64_t> reads;  // Reads of retained messages, which begin after the SUBACK.
    std::uint32_t confirmations = 0;   // Number of confirmations that are still missing.
    std::vector<records::Subscribe::One> to_commit;
    std::vector<std::uint64_t> stored_groups;  // Groups that shards must store before the SUBACK.
  };

  [[nodiscard]] mqtt::ReasonCode subscribe_one(SessionSlot& slot,
                                               const mqtt::FilterRequest& request,
                                               Waiting& waiting);
  // Notes where a shared group's messages are stored when a session in a shard joins the group.
  void note_group(const SessionSlot& slot, const mqtt::FilterRequest& request,
                  Waiting& waiting) const;
  // Calls `finish` when all other fronts know the routes.
  void confirm_routes(Waiting waiting);
  // Sends the command to the session's shard. The reply to the client waits for the commit.
  void ask_shard(const SessionSlot& slot, records::Command command, Waiting waiting);
  void finish(const Waiting& waiting);

  Needs needs_;
  std::unordered_map<std::uint64_t, Waiting> waiting_;  // By barrier.
  std::uint64_t next_barrier_ = 1;
};

}  // namespace godwit::front
