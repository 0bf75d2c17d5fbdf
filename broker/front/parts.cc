#include "broker/front/parts.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/front/dispatch.h"

namespace godwit::front {

// NOLINTNEXTLINE(readability-function-size): the parameters are those of the Front.
Front::Parts::Parts(const FrontSettings& its_settings,
                    const std::shared_ptr<const access::Policy>& its_policy, Random& random,
                    MetricSheet& metrics, const Log& its_log, Instant now)
    : settings(its_settings),
      policy(*its_policy),
      log(its_log),
      turn_time(now),
      probe(metrics),
      events(settings, metrics),
      index(settings.hash_key),
      routes(settings.hash_key),
      mailroom(settings.self, settings.thread_count),
      client_ids(settings, sessions, registry, mailroom),
      timers(now),
      wire(probe, turn_time),
      throttle({settings, connections, wire, log, turn_time}, metrics),
      leases(settings.shards),
      route_wait(leases, connections, wire),
      admission(settings.self, metrics, log),
      link(settings),
      beat(settings, metrics),
      shards(settings, link, pending_retained),
      pending_acks(settings.pending_acks, connections, wire),
      stages(settings, connections, random, metrics, turn_time),
      ledger(settings, mailroom),
      delivery({settings, policy, ledger, wire, probe, stages}),
      retained_home(settings, mailroom, link, probe),
      retained(settings, sessions, delivery, retained_home, mailroom, link, probe),
      retained_quota(
          {settings, connections, retained_home, pending_retained, link, mailroom, wire, log}),
      shared(settings, sessions, delivery, ledger, mailroom),
      group_storage(settings, link, mailroom, routes, probe),
      groups({settings, shared, group_storage, group_nodes, mailroom, index, probe}),
      long_fanouts(settings.turn.fanout_receivers_max, sessions, delivery, retained, probe),
      forwarding({settings, connections, routes, leases, group_nodes, shared, long_fanouts, shards,
                  pending_acks, way_waits, beat, probe}),
      fanout({settings, sessions, retained_home, groups, shared, long_fanouts, mailroom, index,
              forwarding, shards}),
      wills({settings, policy, sessions, acceptance, fanout, shards, link, probe, way_waits,
             turn_time},
            metrics),
      subscriptions(settings, policy, index, shared, mailroom, link, probe),
      on_demand(settings, subscriptions, link, wire, probe),
      subscribe_order(connections, pending_acks, wire),
      session_end({sessions, client_ids, subscriptions, delivery, shared, retained, link,
                   pending_acks, pending_retained, probe, events}),
      lifecycle({settings, connections, client_ids, session_end, wire, link, pending_acks, probe,
                 log, turn_time, events},
                metrics),
      session_start({settings, policy, sessions, subscriptions, shared, retained, long_fanouts,
                     lifecycle, timers, wire, probe, events}),
      session_opens({settings, connections, sessions, client_ids, admission, on_demand,
                     session_start, session_end, lifecycle, link, log, rate_gate}),
      connect_flow({settings, policy, connections, sessions, client_ids, admission, session_opens,
                    lifecycle, wire, AssignedIds(settings, leases, random), probe, log, rate_gate}),
      takeovers({connections, lifecycle, session_opens, session_end, link}),
      auth_flow({settings, lifecycle, wire, log, subscriptions, retained, long_fanouts, link,
                 timers, turn_time},
                metrics),
      history_cursors(settings, link, metrics),
      subscribe_replies({settings, connections, retained, long_fanouts, pending_retained, mailroom,
                         lifecycle, link, subscribe_order, wire, events, subscriptions}),
      subscribe_flow({settings, policy, subscriptions, retained, subscribe_replies, lifecycle, link,
                      probe, log, throttle, routes, history_readers}),
      durable({settings, connections, delivery, ledger, fanout, lifecycle, link, shards, leases,
               subscribe_order, admission, wire}),
      publish_flow({settings, policy, acceptance, fanout, retained, retained_quota, durable, shards,
                    pending_acks, lifecycle, probe, stages},
                   log, metrics),
      large_publishes({settings, connections, pending_acks, publish_flow, link, wire}, metrics),
      ack_flow({settings, delivery, ledger, retained, durable, lifecycle, wire, probe}),
      directory({settings, sessions, index, groups, retained_home, lifecycle, turn_time}),
      steering({settings, connections, sessions, subscriptions, retained, delivery, lifecycle, link,
                probe, stages, turn_time, events},
               retained_home),
      operator_publishes({settings, policy, acceptance, fanout, retained_home, pending_acks, probe,
                          turn_time, way_waits, publish_flow.delays()}) {
  if (settings.retained_writes == nullptr) {
    settings.retained_writes = std::make_shared<RetainedWrites>();
  }
}

Connection& Front::Parts::add_connection(PeerInfo peer, Instant now) {
  Connection& connection = connections.add(now);
  connection.address = std::move(peer.address);
  connection.listener = peer.listener_number;
  connection.is_connector = peer.kind == PeerKind::kConnector;
  connection.answered_early = peer.answered_early && !connection.is_connector;
  connection.is_local = peer.kind == PeerKind::kLocalClient;
  connection.is_quiet = peer.is_quiet || connection.is_connector;
  if (peer.kind == PeerKind::kGatewaySocket) {
    connection.state = AtGateway{};
    return connection;
  }
  probe.connection_opened();
  if (!peer.shakes_hands) {
    timers.arm(connection, now + settings.limits.connect_deadline);
  }
  return connection;
}

void Front::Parts::take_own_batch(Instant now) {
  for (const ControlMail& own : mailroom.take_own()) {
    take_control(*this, own, now);
  }
}

void Front::Parts::advance_fanouts(Instant now) {
  const std::optional<FanoutTicket> done = long_fanouts.advance(now);
  if (!done) {
    return;
  }
  retained.fanouts_done(long_fanouts.last_done());
  if (done->whom == FanoutTicket::For::kClient) {
    pending_acks.fanned_out(done->connection, done->qos, done->packet_id);
  } else if (done->whom == FanoutTicket::For::kMail) {
    mail_waits = false;
    take_mail(now);
  } else if (done->whom == FanoutTicket::For::kShard) {
    handed_out(*this, now);
  }
}

Front::Parts::InputShare& Front::Parts::input_share_of(const Connection& connection) {
  if (!input_share || input_share->of != connection.id) {
    input_share = {.of = connection.id,
                   .packets = settings.turn.packets_max,
                   .deliveries_end = long_fanouts.deliveries() + settings.turn.deliveries_max};
  }
  return *input_share;
}

void Front::Parts::end_turn_of(Connection& connection) {
  connection.had_its_turn = true;
  had_their_turn.push_back(connection.id);
}

void Front::Parts::begin_next_turn(Instant now) {
  input_share.reset();
  for (const ConnectionId& id : had_their_turn) {
    if (Connection* connection = connections.find(id)) {
      connection->had_its_turn = false;
      wire.effect(ResumeInput{id.index});
    }
  }
  had_their_turn.clear();
  if (std::exchange(mail_had_its_turn, false)) {
    mail_waits = false;
    take_mail(now);
  }
}

void Front::Parts::take_mail(Instant now) {
  RecordWalk walk(ByteView(mail.publishes).subspan(mail_used));
  const std::uint64_t deliveries_end = long_fanouts.deliveries() + settings.turn.deliveries_max;
  MailedPublish mailed;
  while (walk.next(mailed)) {
    // P-22: the publisher may have gone on at another node. In a cluster mail has only QoS 0 to
    // give.
    if (mailed.received < leases.went_stale() && !mailed.retain && !mailed.share) {
      rare_branch<"mail is older than a stale lease">();
      probe.message_dropped(DropReason::kOvertaken);
      continue;
    }
    const bool is_done = fanout.from_mail(mailed);
    // The mail gets a limited share of the turn, so that other work on this thread can run.
    mail_had_its_turn = is_done && long_fanouts.deliveries() >= deliveries_end;
    if (!is_done || mail_had_its_turn) {
      mail_used = mail.publishes.size() - walk.rest_size();
      mail_waits = true;
      return;
    }
  }
  for (const ControlMail& control : mail.control) {
    take_control(*this, control, now);
  }
  mail.publishes.clear();
  mail.control.clear();
  mail_used = 0;
}

void Front::Parts::let_go(Connection& connection) {
  wire.drop_output(connection);
  retained_quota.forget(connection);
  lifecycle.forget(connection);
  history_readers.forget(connection);
  throttle.forget(connection);
  admission.forget(connection.id);
  if (connection.aliases != nullptr) {
    probe.aliases_changed(connection.aliases->bytes(), 0);
    connection.aliases = nullptr;
  }
}

}  // namespace godwit::front
