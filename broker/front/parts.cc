#include "broker/front/parts.h"

#include <algorithm>
#include <utility>

#include "broker/front/dispatch.h"

namespace godwit::front {

Front::Parts::Parts(const FrontSettings& its_settings,
                    const std::shared_ptr<const access::Policy>& its_policy, Random& random,
                    MetricSheet& metrics, const Log& its_log, Instant now)
    : settings(its_settings),
      policy(*its_policy),
      log(its_log),
      probe(metrics),
      index(settings.hash_key),
      routes(settings.hash_key),
      sessions(settings.hash_key),
      registry(settings.hash_key),
      pending_opens(settings.hash_key),
      mailroom(settings.self, settings.thread_count),
      timers(now),
      wire(probe),
      leases(settings.shards),
      route_wait(leases, connections, wire),
      admission(settings.self, metrics, log),
      link(settings),
      shards(link, pending_retained),
      pending_acks(settings.pending_acks, connections, wire),
      large_publishes(connections, pending_acks, wire, metrics),
      ledger(settings, mailroom),
      delivery(settings, policy, ledger, wire, probe),
      retained(settings, sessions, delivery, mailroom, link, probe),
      places({settings, connections, retained, pending_retained, link, mailroom, wire}),
      shared(settings, sessions, delivery, ledger, mailroom),
      group_storage(settings, link, mailroom, routes, probe),
      groups({settings, shared, group_storage, mailroom, index, probe}),
      long_fanouts(settings.turn.fanout_receivers_max, sessions, delivery, retained, probe),
      fanout({settings, connections, sessions, retained, groups, shared, long_fanouts, mailroom,
              index, routes, leases, group_nodes, link, shards, pending_acks}),
      subscriptions(settings, policy, index, shared, mailroom, link, probe),
      on_demand(settings, subscriptions, link, wire, probe),
      subscribe_order(connections, pending_acks, wire),
      lifecycle({settings, policy, connections, sessions, subscriptions, delivery, shared, retained,
                 fanout, mailroom, registry, pending_opens, timers, wire, link, pending_acks, probe,
                 log}),
      connect_flow({settings,  policy,    connections,  sessions, subscriptions, delivery,
                    shared,    retained,  long_fanouts, registry, pending_opens, on_demand,
                    admission, lifecycle, mailroom,     timers,   wire,          link,
                    random,    probe,     log}),
      takeovers({connections, lifecycle, connect_flow, pending_acks, link}),
      auth_flow({settings, lifecycle, wire, log}),
      subscribe_flow({settings, policy, connections, subscriptions, delivery, retained,
                      long_fanouts, pending_retained, mailroom, lifecycle, link, subscribe_order,
                      wire, probe}),
      durable({settings, connections, delivery, ledger, retained, fanout, lifecycle, link, shards,
               leases, subscribe_order, admission, wire}),
      publish_flow({settings, policy, connections, delivery, ledger, fanout, retained, places,
                    durable, shards, pending_acks, lifecycle, wire, probe}) {}

Connection& Front::Parts::add_connection(PeerInfo peer, Instant now) {
  Connection& connection = connections.add(now);
  connection.address = std::move(peer.address);
  connection.answered_early = peer.answered_early;
  probe.connection_opened();
  if (!peer.shakes_hands) {
    timers.arm(connection, now + settings.limits.connect_deadline);
  }
  return connection;
}

void Front::Parts::take_own_mail(Instant now) {
  while (mailroom.has_own()) {
    for (const ControlMail& own : mailroom.take_own()) {
      take_control(*this, own, now);
    }
  }
}

void Front::Parts::advance_fanouts(Instant now) {
  const std::optional<FanoutTicket> done = long_fanouts.advance(now);
  if (!done) {
    return;
  }
  retained.fanouts_done(long_fanouts.last_done());
  if (done->whom == FanoutTicket::For::kClient) {
    publish_flow.fanned_out(*done);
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

void Front::Parts::give_up_lost_sessions(Instant now) {
  const Instant ended = std::exchange(sessions_end, leases.next_end(now));
  const std::vector<ShardId> interrupted = leases.take_interrupted();
  if (now < ended && interrupted.empty()) {
    return;
  }
  std::vector<bool> is_lost(settings.shards.count);
  for (std::uint16_t shard = 0; shard < settings.shards.count; ++shard) {
    const bool may_own = leases.may_own(ShardId(shard), now);
    is_lost[shard] =
        !may_own || std::ranges::find(interrupted, ShardId(shard)) != interrupted.end();
    if (is_lost[shard]) {
      // Pending publishes are given up too, even those of disconnected clients. Front 0 is the
      // first to learn of a new lease. So if it has no lease, no front has one, and it gives up the
      // publishes of all fronts.
      const bool is_of_all = !may_own && settings.self == ThreadIndex(0);
      link.mail().given_up.push_back(
          {ShardId(shard), is_of_all ? std::nullopt : std::optional(settings.self)});
    }
  }
  std::vector<Connection*> lost;
  sessions.for_each([&](SessionSlot& slot) {
    if (slot.in_shard != nullptr && slot.connection != nullptr &&
        is_lost[slot.in_shard->shard.value()]) {
      lost.push_back(slot.connection);
    }
  });
  for (Connection* connection : lost) {
    wire.drop_output(*connection);  // Another owner may have sent this output by now.
    lifecycle.close_silently(*connection, mqtt::ReasonCode::kServerBusy, now);
  }
}

void Front::Parts::take_mail(Instant now) {
  RecordWalk walk(ByteView(mail.publishes).subspan(mail_used));
  const std::uint64_t deliveries_end = long_fanouts.deliveries() + settings.turn.deliveries_max;
  MailedPublish mailed;
  while (walk.next(mailed)) {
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
  places.forget(connection);
  admission.forget(connection.id);
  if (connection.aliases != nullptr) {
    probe.aliases_changed(connection.aliases->bytes(), 0);
    connection.aliases = nullptr;
  }
}

}  // namespace godwit::front
