// The parts of a front, in dependency order. This header is private to the room.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/front/connections/auth_flow.h"
#include "broker/front/connections/connect_flow.h"
#include "broker/front/connections/ownership/lease_guard.h"
#include "broker/front/connections/ownership/takeovers.h"
#include "broker/front/connections/steering/client_mover.h"
#include "broker/front/connections/steering/directory.h"
#include "broker/front/connections/steering/steering.h"
#include "broker/front/connections/steering/stop_rounds.h"
#include "broker/front/delivery/gateway_port.h"
#include "broker/front/fanout/shared/group_nodes.h"
#include "broker/front/fanout/wills.h"
#include "broker/front/front.h"
#include "broker/front/packets/ack_flow.h"
#include "broker/front/packets/event_publisher.h"
#include "broker/front/packets/group_leaves.h"
#include "broker/front/packets/history/operator_reads.h"
#include "broker/front/packets/large_publishes.h"
#include "broker/front/packets/operator_publishes.h"
#include "broker/front/packets/publish_flow.h"
#include "broker/front/packets/publish_order.h"
#include "broker/front/packets/route_wait.h"
#include "broker/front/packets/subscribe/subscribe_flow.h"
#include "broker/front/packets/subscribe/subscribe_order.h"
#include "broker/front/shards/drain_calls.h"

namespace godwit::front {

struct Front::Parts {
  Parts(const FrontSettings& its_settings, const std::shared_ptr<const access::Policy>& its_policy,
        Random& random, MetricSheet& metrics, const Log& its_log, Instant now);

  Connection& add_connection(PeerInfo peer, Instant now);
  // Processes the mail that this front has sent to itself. Front's methods call this last.
  void take_own_mail(Instant now) {
    while (mailroom.has_own()) {
      take_own_batch(now);
    }
  }
  void take_own_batch(Instant now);
  // As Front::wants_input.
  [[nodiscard]] bool wants_input(const Connection& connection) const {
    if (connection.is<Open>()) {
      return !connection.waits_for_turn() && !connection.is_held_back() &&
             !output_is_full(connection);
    }
    if (const auto* socket = std::get_if<AtGateway>(&connection.state)) {
      return socket->reads;
    }
    return connection.is<AwaitConnect>() || connection.is<Exchanging>();
  }
  // Returns true if the packet must wait for a ResumeInput, because shards have to reply first.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame, Instant now) {
    // Large publishes are checked last: a publish that was let through must not be held again.
    return holds_for_session(connection, frame, now) ||
           retained_quota.holds(connection, frame, now) || way_waits.holds(connection, frame) ||
           group_leaves.holds(connection, frame) || large_publishes.holds(connection, frame, now);
  }
  // Does the same for a connection with a rate or a tenant. The packet may also wait for the rate,
  // and is replaced by the mounted one. If it cannot be mounted, the connection ends.
  [[nodiscard, gnu::noinline]] bool holds_or_mounts(Connection& connection, mqtt::Frame& frame,
                                                    Instant now);
  [[nodiscard]] bool holds_for_session(Connection& connection, const mqtt::Frame& frame,
                                       Instant now) {
    const SessionSlot* slot = connection.slot();
    if (slot == nullptr || slot->in_shard == nullptr) {
      return false;  // In a cluster every session has a shard.
    }
    const bool is_clustered = settings.shards.is_clustered;
    return (is_clustered && on_demand.holds(connection, frame)) ||
           subscribe_order.holds(connection, frame) ||
           (is_clustered && (route_wait.holds(connection, frame, now) ||
                             publish_order.holds(connection, frame, now)));
  }
  // Delivers the next slice of a long fan-out. After the last slice, resumes the waiting source.
  void advance_fanouts(Instant now);
  // The work that one connection's input may still cause in this turn.
  struct InputShare {
    ConnectionId of;
    std::size_t packets = 0;
    std::uint64_t deliveries_end = 0;  // Value of LongFanouts::deliveries that ends the share.
  };
  [[nodiscard]] InputShare& input_share_of(const Connection& connection);
  // Defers the connection's remaining input to the next turn, because its share is used up.
  void end_turn_of(Connection& connection);
  // Resumes the connections and the mail that used up their share in the previous turn.
  void begin_next_turn(Instant now);
  // Processes the rest of the mail batch. Pauses at a publish that needs several turns, or when the
  // mail has used up its share of this turn.
  void take_mail(Instant now);
  // Releases the resources that an ended connection still holds.
  void let_go(Connection& connection);
  // Returns true if the peer keeps sending without reading the replies; its input is then not read.
  // Deliveries alone never reach this limit, so a slow subscriber's acks and pings are still read.
  [[nodiscard]] bool output_is_full(const Connection& connection) const {
    // A connector stops reading while it sends a large message, so both sides would wait for ever.
    // A connector's write buffer is bounded by its limits on messages in flight instead.
    return connection.write_buffer.size() >=
               settings.limits.write_buffer_max + settings.limits.codec.maximum_packet_size &&
           !connection.is_connector;
  }

  FrontSettings settings;  // Only bans, revocations, rates, tenants and the node's id change.
  access::Policy policy;   // Replaced as a whole; the parts below refer to this member.
  const Log log;
  Instant turn_time;  // Calls that can end a connection or a hold set it.
  FrontProbe probe;
  ClientEvents events;

  routing::TopicIndex index;
  routing::RouteTable routes;  // Routes to the other fronts and to shared groups.
  ConnectionTable connections;
  SessionTable sessions;
  ClientRegistry registry;
  Mailroom mailroom;
  ClientIds client_ids;
  Timers timers;
  Wire wire;
  Mounting mounting{settings};
  Throttle throttle;
  RateGate rate_gate{{settings, throttle, log}};
  GatewayPort gateway_port{{settings, policy, connections, wire, probe, throttle}};
  HeldLeases leases;
  RouteWait route_wait;
  Admission admission;
  ShardLink link;
  Beat beat;
  DrainCalls drain_calls{settings, link, mailroom};
  PendingRetained pending_retained;
  ShardPublisher shards;
  PendingAcks pending_acks;

  Stages stages;
  ShareLedger ledger;
  Delivery delivery;
  RetainedHome retained_home;
  Retained retained;
  RetainedQuota retained_quota;
  WayWaits way_waits{settings, connections, link, wire};
  SharedSubscriptions shared;
  GroupNodes group_nodes{settings, link};
  GroupStorage group_storage;
  SharedGroups groups;
  LongFanouts long_fanouts;
  Forwarding forwarding;
  Acceptance acceptance{settings, forwarding, probe};
  Fanout fanout;
  Wills wills;
  Subscriptions subscriptions;
  SessionOnDemand on_demand;
  SubscribeOrder subscribe_order;
  GroupLeaves group_leaves{settings, connections, link, wire};
  SessionEnd session_end;
  Lifecycle lifecycle;
  ClientMover mover{connections, lifecycle};
  StopRounds stop_rounds{settings, connections, lifecycle, mailroom};
  SessionStart session_start;
  SessionOpens session_opens;
  ConnectFlow connect_flow;
  Takeovers takeovers;
  LeaseGuard lease_guard{{settings, leases, connections, sessions, lifecycle, link, wire, probe}};
  AuthFlow auth_flow;
  HistoryCursors history_cursors;
  HistoryReaders history_readers{{settings, policy, connections, history_cursors, delivery,
                                  lifecycle, wire, probe, log, turn_time}};
  OperatorReads operator_reads{history_cursors, turn_time};
  SubscribeReplies subscribe_replies;
  SubscribeFlow subscribe_flow;
  DurableExchange durable;
  PublishOrder publish_order{{settings, connections, leases, shards.ordered(), pending_acks,
                              lifecycle, link, wire, forwarding.qos0_queues(), pending_retained}};
  PublishFlow publish_flow;
  LargePublishes large_publishes;
  AckFlow ack_flow;
  Directory directory;
  Steering steering;
  OperatorPublishes operator_publishes;
  EventPublisher event_publisher{
      {settings, events, operator_publishes, pending_acks, long_fanouts, log}};

  // The mail batch in progress, and the number of bytes of its publishes that are processed.
  MailBatch mail;
  std::size_t mail_used = 0;
  bool mail_waits = false;         // The batch waits for a long fan-out or the next turn.
  bool mail_had_its_turn = false;  // The batch waits for the next turn.

  // A message from a shard or another node for this node's subscribers. While the first message of
  // `for_node` goes out over several turns, the others wait behind it, because they may be newer.
  struct ForNode {
    records::ForNode message;
    Instant published;  // As in PublishSource.
  };
  std::deque<ForNode> for_node;
  std::map<ShardId, records::LaneSequence> for_node_last;  // Last sequence number received.

  std::optional<InputShare> input_share;  // Share of the connection that is being read.
  std::vector<ConnectionId> had_their_turn;

  const WriteBuffer no_output;       // A suspended connection shows this instead of its own.
  Instant reads_once_from = kNever;  // See ShardSettings::reads_once.
  bool stopping = false;
};

}  // namespace godwit::front
