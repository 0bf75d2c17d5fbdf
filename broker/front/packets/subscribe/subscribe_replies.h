// SubscribeReplies holds each SUBACK and UNSUBACK until the change is in force.
//
// SUBACK is a barrier: a publish that is acknowledged after it reaches this subscriber from every
// thread and node (P-1). So SUBACK and retained messages wait until all fronts have confirmed the
// new routes. If the session is in a shard, its subscriptions are committed there first, so by the
// SUBACK all fronts know that publishes must go to that shard.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/long_fanouts.h"
#include "broker/front/fanout/subscriptions.h"
#include "broker/front/packets/subscribe/subscribe_order.h"
#include "broker/front/shards/pending_retained.h"

namespace godwit::front {

struct SubscribeReply {
  ConnectionId connection;
  mqtt::PacketId packet_id;
  bool unsubscribes = false;
  Bytes reason_codes;
  std::vector<std::uint64_t> reads;  // Reads of retained messages, which begin after the SUBACK.
  std::vector<std::uint64_t> stored_groups;     // Groups that shards must store before the SUBACK.
  std::vector<ClientEvents::Filter> announced;  // The client event names these filters.
  WayChange way = {};
  std::string reason = {};  // It explains the first refusal, if that needs more than its code.
  std::function<void()> then = nullptr;  // It runs after the SUBACK.
};

class SubscribeReplies {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    Retained& retained;
    const LongFanouts& long_fanouts;
    const PendingRetained& pending_retained;
    Mailroom& mailroom;
    Lifecycle& lifecycle;
    ShardLink& link;
    SubscribeOrder& order;
    Wire& wire;
    ClientEvents& events;
    Subscriptions& subscriptions;
  };
  explicit SubscribeReplies(const Needs& needs) : needs_(needs) {}

  // Sends a reply that needs no commit, as soon as all other fronts know the routes.
  void add(SubscribeReply reply) { confirm_routes({std::move(reply)}); }
  // Sends the command to the session's shard. The reply waits for the commit as well.
  void add(SubscribeReply reply, const SessionSlot& slot, records::Command command);
  // Reads nothing from the client until the other fronts have answered this one's mail. Its next
  // publish would otherwise overtake the route from the home of a group that it has just joined.
  void hold_for_fronts(Connection& connection);

  // These two functions handle the reply of the session's shard: the request is committed, or
  // refused.
  void committed(std::uint64_t barrier);
  void not_committed(std::uint64_t barrier);
  // These two go on when the messages that took the old way have arrived.
  void send_deferred(records::ConnectionNumber number);
  void drained(std::uint64_t barrier);
  // Counts one confirmation that the routes of a SUBSCRIBE are known.
  void route_confirmed(std::uint64_t barrier);

 private:
  struct Waiting : SubscribeReply {
    bool is_asked = false;            // True if a request went to the session's shard.
    std::uint32_t confirmations = 0;  // Number of confirmations that are still missing.
  };
  struct Held {
    ConnectionId connection;
    std::uint32_t confirmations = 0;
  };

  // Calls `finish` when all other fronts know the routes.
  void confirm_routes(Waiting waiting);
  void finish(const Waiting& waiting);

  Needs needs_;
  std::unordered_map<std::uint64_t, Waiting> waiting_;  // By barrier.
  std::unordered_map<std::uint64_t, Held> held_;        // Likewise.
  std::uint64_t next_barrier_ = 1;
};

}  // namespace godwit::front
