// SUBSCRIBE and UNSUBSCRIBE (sections 3.8 to 3.11).
//
// SUBACK is a barrier: a publish that is acknowledged after it reaches this subscriber from every
// thread and node (P-1). So the other fronts are told of the new routes, and SUBACK and retained
// messages wait until all of them have confirmed. A durable session's subscriptions are committed
// in its shard before that, and all fronts know by then that publishes have to go there.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/front/keeps.h"
#include "broker/front/lifecycle.h"
#include "broker/front/subscribe_order.h"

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
    const Keeps& keeps;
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
  // Another front knows the routes of a SUBSCRIBE.
  void route_confirmed(std::uint64_t barrier);
  // The shard of a durable session has committed what its client asked for, or cannot.
  void committed(std::uint64_t barrier);
  void not_committed(std::uint64_t barrier, Instant now);

 private:
  struct Waiting {
    ConnectionId connection;
    mqtt::PacketId packet_id;
    bool unsubscribes = false;
    bool is_asked = false;         // Its session's shard was.
    std::uint32_t identifier = 0;  // Subscription Identifier of the packet; 0: none.
    Bytes reason_codes;
    std::vector<std::uint64_t> reads;  // Of retained messages, to begin once the SUBACK is out.
    std::uint32_t confirmations = 0;   // Still to come.
    std::vector<records::Subscribe::One> to_commit;
    std::vector<std::uint64_t> kept_groups;  // Whose messages are to be safe from the SUBACK on.
  };

  [[nodiscard]] mqtt::ReasonCode subscribe_one(SessionSlot& slot,
                                               const mqtt::FilterRequest& request,
                                               Waiting& waiting);
  // Of a durable session that joins a shared group: where its messages are kept.
  void note_group(const SessionSlot& slot, const mqtt::FilterRequest& request,
                  Waiting& waiting) const;
  // Goes on when all other fronts know the routes.
  void confirm_routes(Waiting waiting);
  // Its session's shard is to do this first.
  void ask_shard(const SessionSlot& slot, records::Command command, Waiting waiting);
  void finish(const Waiting& waiting);

  Needs needs_;
  std::unordered_map<std::uint64_t, Waiting> waiting_;  // By barrier.
  std::uint64_t next_barrier_ = 1;
};

}  // namespace godwit::front
