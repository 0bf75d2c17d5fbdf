// Everything a front is made of, in the order in which one part needs the other. Private to the
// room: front.cc and dispatch.cc.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/front/auth_flow.h"
#include "broker/front/connect_flow.h"
#include "broker/front/fences.h"
#include "broker/front/front.h"
#include "broker/front/group_nodes.h"
#include "broker/front/large_publishes.h"
#include "broker/front/publish_flow.h"
#include "broker/front/route_wait.h"
#include "broker/front/subscribe_flow.h"
#include "broker/front/subscribe_order.h"

namespace godwit::front {

struct Front::Parts {
  Parts(const FrontSettings& its_settings, const std::shared_ptr<const access::Policy>& its_policy,
        Random& random, MetricSheet& metrics, const Log& its_log, Instant now);

  Connection& add_connection(PeerInfo peer, Instant now);
  // Takes what this front has mailed to itself; at the end of each call from outside.
  void take_own_mail(Instant now);
  // True: this packet is not looked at before a ResumeInput, because shards have to speak first.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame, Instant now) {
    const bool is_clustered = settings.shards.is_clustered;
    return (is_clustered && entrance.holds(connection, frame)) ||
           subscribe_order.holds(connection, frame) ||
           (is_clustered && route_wait.holds(connection, frame, now));
  }
  // The next slice of a fan-out over several turns; whoever waited for its end goes on.
  void advance_fanouts(Instant now);
  // What a connection may still cause in this turn.
  struct InputShare {
    ConnectionId of;
    std::size_t packets = 0;
    std::uint64_t deliveries_end = 0;  // Of LongFanouts::deliveries.
  };
  [[nodiscard]] InputShare& input_share_of(const Connection& connection);
  // Its share is used up: the rest of its input is looked at in the next turn.
  void end_turn_of(Connection& connection);
  // Those may go on whose turn was over.
  void begin_next_turn(Instant now);
  // P-7: those whose shard has not been heard of for too long may have another owner already.
  void give_up_lost_sessions(Instant now);
  // Takes what is left of a batch, until a publish of it needs several turns.
  void take_mail(Instant now);
  // Gives back what an ended connection still holds.
  void let_go(Connection& connection);
  // Its peer sends on without reading the answers: no more of that is read. Deliveries alone do not
  // get there, so a slow subscriber's acks and pings are heard.
  [[nodiscard]] bool output_is_full(const Connection& connection) const {
    return connection.outbox.size() >=
           settings.limits.write_buffer_max + settings.limits.codec.maximum_packet_size;
  }

  const FrontSettings settings;
  access::Policy policy;  // Replaced as a whole; those below look here.
  const Log log;
  FrontProbe probe;

  routing::TopicIndex index;
  routing::RouteTable routes;  // Of the other fronts and of shards.
  ConnectionTable connections;
  SessionTable sessions;
  ClientRegistry registry;
  Openings openings;
  Mailroom mailroom;
  Timers timers;
  Wire wire;
  Standings standings;
  RouteWait route_wait;
  Admission admission;
  ShardLink link;
  Keeps keeps;
  ShardPublisher shards;
  Receipts receipts;
  LargePublishes large_publishes;

  ShareLedger ledger;
  Delivery delivery;
  Retained retained;
  Places places;
  SharedSubscriptions shared;
  GroupNodes group_nodes;
  GroupKeeper keeper;
  SharedGroups groups;
  LongFanouts long_fanouts;
  Fanout fanout;
  Subscriptions subscriptions;
  Entrance entrance;
  SubscribeOrder subscribe_order;
  Lifecycle lifecycle;
  ConnectFlow connect_flow;
  Fences fences;
  AuthFlow auth_flow;
  SubscribeFlow subscribe_flow;
  DurableExchange durable;
  PublishFlow publish_flow;

  // A batch of mail that is being taken, and how much of its publishes has been.
  MailBatch mail;
  std::size_t mail_used = 0;
  bool mail_waits = false;         // For the end of a long fan-out,
  bool mail_had_its_turn = false;  // or for the next turn.

  // What shards have for clean sessions, while the first of it goes out over several turns: the
  // next may be newer.
  struct ForNode {
    records::ForNode message;
    Instant published;  // PublishSource's.
  };
  std::deque<ForNode> for_node;
  std::map<ShardId, records::LaneSequence> for_node_last;  // That has come.

  std::optional<InputShare> input_share;  // Of the connection that is being read.
  std::vector<ConnectionId> had_their_turn;

  Instant sessions_end = kNever;  // When leave to own some of them ends.
  bool stopping = false;
};

}  // namespace godwit::front
