#include "broker/shard_server/server/shard_server.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/payloads/whole_records.h"
#include "broker/shard_server/replica/front_feed.h"

namespace godwit::shard_server {

namespace {

// Passes on the input of other nodes whose large payloads have arrived.
void take_held_input(ShardStorage& storage, replica::Driver& driver, BatchExchange& batches) {
  for (auto& [from, input, is_whole] : storage.payloads().held().take_released()) {
    if (const auto* taken = std::get_if<ChunkTaken>(&input)) {
      storage.release(*taken, is_whole);
    } else if (!is_whole) {
      rare_branch<"input is dropped for lack of its payload">();
      continue;  // The sender notices the loss.
    } else if (auto* message = std::get_if<raft::Message>(&input)) {
      driver.receive(from, {{std::move(*message)}});
    } else {
      batches.receive(from, std::get<records::PeerBatch>(std::move(input)));
    }
  }
}

// A Qos2Receive without a message asks whether a packet id is in use. Below level 3 a replica may
// not understand that, but each node has its own. So the question becomes a command that has the
// same answer. Returns false if the replica does not know this connection yet.
bool fit_question_to_level(Request& request, LocalShards& shards) {
  auto* question = std::get_if<records::Qos2Receive>(&request.command);
  if (question == nullptr || !question->message.empty() ||
      shards.identity().may_store(membership::Feature::kQueueChoices)) {
    return true;
  }
  LocalShard* local = shards.find(request.shard);
  const shard::DurableSession* session =
      local == nullptr ? nullptr : local->replica->shard().sessions().find(question->by);
  if (session == nullptr) {
    return false;
  }
  if (session->received_qos2.contains(question->packet_id)) {
    question->message = records::shared_record({.qos = mqtt::Qos::kAtMostOnce}).view();
  } else {
    request.command = records::Qos2Release{question->by, question->packet_id};
  }
  return true;
}

}  // namespace

ShardServer::ShardServer(const ServerPorts& ports, const ServerIdentity& identity,
                         const ServerLimits& limits, const replica::DriverOptions& options)
    : heartbeat_interval_(options.raft.heartbeat_interval),
      events_({shards_, storage_, router_, lanes_, performer_, proposer_, leases_, members_,
               balancer_, barriers_, outlines_, applier_}),
      probe_(ports.metrics),
      peers_(identity, limits, ports.random, probe_),
      shards_(ports, identity, limits, options, {peers_.raft_sender(), events_, events_}),
      storage_(ports, shards_, peers_, probe_),
      router_(shards_, peers_.sessions(), probe_),
      lanes_(shards_, peers_.sessions(), router_, probe_),
      performer_(shards_.identity(), router_, lanes_),
      proposer_(shards_, peers_, router_, performer_),
      leases_(shards_, peers_, router_, probe_),
      members_({shards_, peers_, storage_, router_, proposer_, leases_, ports.random},
               ports.metrics),
      balancer_(shards_, peers_, members_, probe_),
      barriers_(shards_, peers_.sessions(), router_),
      outlines_({shards_, peers_.sessions(), router_, lanes_, leases_, barriers_,
                 storage_.sources(), probe_}),
      outages_({shards_, peers_.sessions(), leases_.held(), outlines_}),
      witnesses_({shards_, peers_.sessions(), leases_.held(), members_, outages_}),
      groups_({shards_, peers_.sessions(), storage_, router_, leases_}, ports.metrics),
      drains_(shards_, peers_.sessions(), router_),
      cutoffs_(shards_, peers_.sessions(), leases_, members_),
      full_shards_(shards_, peers_, leases_.held(), members_, ports.metrics),
      values_({shards_, peers_, storage_, router_, members_}, ports.metrics),
      histories_({shards_, peers_, storage_, router_, barriers_}, ports.metrics),
      delayed_(shards_, router_, ports.metrics),
      batches_({shards_, peers_, router_, lanes_, performer_, proposer_, leases_, barriers_,
                outlines_, witnesses_, groups_, drains_}),
      applier_({shards_, storage_.sources(), leases_, outlines_, router_, performer_, probe_}),
      workers_({shards_, peers_.sessions(), storage_, lanes_, members_, events_, applier_},
               ports.metrics) {
  storage_.payloads().intake().use(
      [this](NodeId node, ShardId shard) { return values_.may_hold(node, shard); });
}

Result<void, shard::ApplyError> ShardServer::add(std::unique_ptr<ShardReplica> replica,
                                                 FoundReplica found) {
  if (const auto loaded = shards_.size() == 0 ? storage_.payloads().store().load() : Result<void>();
      !loaded) {
    return fail(shard::ApplyError{loaded.error().text});
  }
  if (auto added = storage_.add(found); !added) {
    return added;
  }
  storage_.follow_payloads(*replica);
  storage_.payloads().logged(found.group, found.recovered.entries);
  const ShardId shard = shard_of(found.group);
  shards_.add(std::move(replica), std::move(found));
  storage_.hide_if_missing(shard, router_.to_fronts());
  return {};
}

// --- input ---------------------------------------------------------------------------------------

void ShardServer::take(records::ShardMail& mail) {
  const Instant now = shards_.now();
  for (records::MemberHere& member : mail.members_here) {
    groups_.hear(std::move(member));
  }
  if (!mail.publishes.empty() && mail.publishes.front().beat != 0) {
    proposer_.gathering().hear(shards_.identity().node, now);
  }
  for (Publish& one : mail.publishes) {
    groups_.take(std::move(one), now);
  }
  for (const records::NodePublish& message : mail.node_publishes) {
    peers_.bring(message);
  }
  for (const records::ClientLeft& client : mail.clients_left) {
    shards_.known().at(client.shard).client().leave(client.connection);
  }
  for (Request& one : mail.requests) {
    request(std::move(one));
  }
  for (const records::RoutesTold& routes : mail.routes_heard) {
    if (routes.of == records::Destination(NodeId())) {
      drains_.heard(routes);
    } else if (const auto* node = std::get_if<NodeId>(&routes.of)) {
      peers_.routes().heard(*node, routes);
    } else {
      leases_.heard(std::get<ShardId>(routes.of), routes);
    }
  }
  for (const records::NodeRoute& change : mail.node_routes) {
    peers_.routes().change(change, shards_.identity().node, router_.to_fronts());
  }
  for (const records::FullMembers& full : mail.full_members) {
    peers_.routes().set_full(full, shards_.identity().node, router_.to_fronts());
  }
  for (const records::NodeBarrier& barrier : mail.node_barriers) {
    if (barrier.drains) {
      drains_.wait(barrier);
    } else {
      peers_.routes().wait(barrier);
    }
  }
  for (const records::RetainedBarrier& barrier : mail.retained_barriers) {
    barriers_.wait(barrier);
  }
  for (const records::GivenUp& one : mail.given_up) {
    if (!leases_.lane_guard().is_retired()) {
      groups_.give_up(one);
      leases_.lane_guard().give_up(one.sessions, one.front);
    }
  }
  for (records::PayloadAhead& ahead : mail.payloads) {
    storage_.payloads().intake().send_ahead(std::move(ahead));
  }
  for (records::RetainedAsk& ask : mail.retained_asks) {
    values_.ask(std::move(ask));
  }
  for (records::HistoryAsk& ask : mail.history_asks) {
    histories_.ask(std::move(ask));
  }
  mail.clear();
}

void ShardServer::request(Request request) {
  const ShardId shard = request.shard;
  if (auto* open = std::get_if<records::Open>(&request.command)) {
    open->namesake_until = shards_.namesakes().until(open->user_name, shard);
    if (shards_.identity().has_cutoffs()) {
      const KnownShard& known = shards_.known().at(shard);
      open->yields_after = std::max(
          known.last_epoch(), records::Epoch(known.applied().value() * shard::kEpochsAnEntry));
    }
  }
  if (!fit_question_to_level(request, shards_)) {
    router_.to_fronts().tell(request.from, Refused{request.token, Refusal::kUnavailable});
    return;
  }
  storage_.payloads().intake().shorten(request.command, shard);
  if (peers_.exist()) {
    ShardClient& client = shards_.known().at(shard).client();
    if (!shards_.identity().has(membership::Feature::kJoinedAcknowledgements) ||
        !client.join(request)) {
      client.ask(std::move(request), router_.to_fronts());
    }
  } else {
    if (const auto* will = std::get_if<records::WillFire>(&request.command)) {
      groups_.make_way(records::GroupList(as_bytes(will->destinations.groups)), shards_.now());
    }
    // A node that is alone has no other leader to resend to, so it keeps no copy of the request.
    proposer_.ask(shards_.at(shard), std::move(request), NodeId());
  }
}

void ShardServer::finish(const Finished& finished) {
  storage_.finish(finished);
  const Instant now = shards_.now();
  shards_.for_each_busy([&](LocalShard& local) {
    if (local.leadership && local.leadership->entry_times().waits_for_disk()) {
      local.leadership->entry_times().synced(shards_.core(local.id).log().durable(), now, probe_);
    }
  });
  if (finished.has_created) {
    members_.written();
    events_.note_change();
  }
}

void ShardServer::receive(NodeId from, replica::Frame frame) {
  const Instant now = shards_.now();
  std::erase_if(frame.messages, [&](raft::Message& message) {
    return storage_.payloads().held().holds(from, message, now);
  });
  shards_.driver().receive(from, std::move(frame));
}

void ShardServer::receive(NodeId from, records::PeerBatch peer_batch) {
  cutoffs_.hear(peer_batch);
  const bool is_current = peers_.sessions().is_current(from, peer_batch);
  if (is_current) {  // An ask depends on no order.
    for (const records::RetainedAsk& ask : peer_batch.retained_asks) {
      values_.hear(from, ask);
    }
    for (const records::HistoryAsk& ask : peer_batch.history_asks) {
      histories_.hear(from, ask);
    }
  }
  has_heard_leases_ = has_heard_leases_ || !peer_batch.leases.empty();
  if (peer_batch.note) {
    storage_.payloads().hear(from, *peer_batch.note, shards_.now());
  } else if (!storage_.payloads().held().holds(from, peer_batch, shards_.now())) {
    batches_.receive(from, std::move(peer_batch));
  } else if (is_current && !planted(Mutant::kLeasesWaitForPayloads)) {
    records::PeerBatch urgent = storage_.payloads().held().take_leases_of(from);
    std::erase_if(urgent.leases,
                  [&](const auto& one) { return !leases_.held().prolongs(one, shards_.now()); });
    batches_.read(from, urgent);
  }
}

void ShardServer::unreachable(NodeId node) {
  members_.unreachable(node);
  peers_.sessions().lost(node);
  storage_.unreachable(node);
  shards_.driver().unreachable(node);
}

void ShardServer::delayed(NodeId node) {
  if (!planted(Mutant::kIgnoresDelays)) {
    shards_.driver().delayed(node);
  }
}

void ShardServer::snapshot_sent(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to,
                                std::optional<raft::LogPosition> sent) {
  if (peers_.raft_sender().end_snapshot(id, group, to)) {
    shards_.driver().snapshot_sent(group, to, sent);
  }
}

// --- the turn ------------------------------------------------------------------------------------

void ShardServer::turn() {
  begin_turn();
  workers_.do_all_here();
  end_turn();
}

void ShardServer::begin_turn() {
  if (!members_.takes_part()) {
    return;
  }
  begun_ = shards_.now();
  shards_.busy().wake_due(begun_);
  if (const ServerIdentity& self = shards_.identity();
      self.is_clustered && std::exchange(told_level_, self.level) != self.level) {
    router_.to_fronts().tell_every(
        self.thread_count, records::FeaturesTold{self.has(membership::Feature::kLargePayloads),
                                                 self.has(membership::Feature::kRetainedVersions),
                                                 BigEndianReader(self.process.bytes).number(8)});
  }
  storage_.payloads().advance(begun_, router_.to_fronts());
  if (peers_.exist()) {
    take_held_input(storage_, shards_.driver(), batches_);
    // A process that stood still has sent no heartbeats, so its leaders cannot expect replies yet.
    // If they stepped down, their followers would have to wait for an election.
    if (begun_ > std::exchange(last_turn_, begun_) + 2 * heartbeat_interval_) {
      delayed(shards_.identity().node);
    }
    leases_.lane_guard().look(shards_.now());
  }
  workers_.lend(shards_.driver().begin_turn());
}

void ShardServer::end_turn() {
  if (!members_.takes_part()) {
    members_.look(shards_.now());
    return;
  }
  if (workers_.collect() && peers_.exist()) {
    leases_.lane_guard().look(shards_.now());  // A worker may have stalled.
  }
  shards_.driver().continue_turn();
  if (peers_.exist()) {
    members_.look(shards_.now());
    outlines_.follow_votes();
    cutoffs_.look(begun_);
    batches_.ask_own_leaders();
  }
  groups_.advance(begun_);
  if (barriers_.has_readers()) {
    barriers_.ask_leaders(shards_.now());
  }
  // The committed entries have made room for new ones.
  proposer_.propose();
  leases_.hurry_commits();
  if (has_work()) {
    shards_.driver().continue_turn();
  }
  if (barriers_.has_readers()) {
    barriers_.answer_readers();
  }
  if (histories_.has_work()) {
    histories_.advance(shards_.now());
  }
  if (drains_.has_work()) {
    drains_.advance(shards_.now());
  }
  if (peers_.exist()) {
    const Instant now = shards_.now();
    witnesses_.look(now);
    outages_.look(now);
    proposer_.set_has_lost_shard(outages_.has_lost_shard());
    full_shards_.look(now);
    leases_.keep(now);
    balancer_.look(now);
    batches_.write(now);
  }
  storage_.save_meta();
  if (workers_.count() == 0) {
    storage_.save_due();
  }
  storage_.give_fetched();
  storage_.sweep_payloads(begun_);
  const bool has_changed = events_.take_changed();
  if (std::exchange(has_heard_leases_, false) || has_changed) {
    delayed_.look();
  }
  if (has_changed) {
    const Holdings holdings = shards_.holdings();
    probe_.holds(holdings);
    proposer_.set_has_room(static_cast<std::size_t>(holdings.session_bytes) <
                           shards_.limits().session_bytes_max);
  }
  proposer_.let_shards_rest();
}

Answers ShardServer::take_answers() {
  if (router_.to_fronts().all.empty()) {
    return {};
  }
  Answers answers = std::exchange(router_.to_fronts(), {});
  constexpr std::size_t kReservedMax = 256;
  router_.to_fronts().all.reserve(std::min(answers.all.capacity(), kReservedMax));
  const PayloadStore& payloads = storage_.payloads().store();
  if (const auto whole = payloads.empty() ? Result<void>() : make_whole(payloads.rows(), answers);
      !whole) {
    shards_.fail_with(std::nullopt, whole.error().text);
    return {};
  }
  return answers;
}

std::vector<replica::CommitWork> ShardServer::take_work() {
  std::vector<replica::CommitWork> works = shards_.queue().take();
  for (const replica::CommitWork& work : works) {
    for (const replica::GroupWrite& write : work.writes) {
      if (shards_.driver().find(write.group) != nullptr) {  // This turn may have dropped it.
        storage_.payloads().logged(write.group, write.persist.entries);
      }
    }
  }
  return works;
}

ToPeers ShardServer::take_to_peers() {
  storage_.payloads().drop_outdated(peers_.output().frames);
  return std::exchange(peers_.output(), {});
}

Instant ShardServer::next_deadline() const {
  if (!members_.takes_part()) {
    return members_.next_deadline();
  }
  return std::min({leases_.next_deadline(), shards_.driver().next_deadline(),
                   proposer_.next_deadline(), peers_.sessions().next_deadline(),
                   barriers_.next_deadline(), members_.next_deadline(), storage_.next_deadline(),
                   groups_.next_deadline(), drains_.next_deadline(), histories_.next_deadline()});
}

// --- start and stop ------------------------------------------------------------------------------

void ShardServer::forget_routes_told() {
  std::erase_if(router_.to_fronts().all, [](const Answers::One& one) {
    return std::holds_alternative<RouteTold>(one.answer);
  });
}

void ShardServer::leave() {
  balancer_.leave();
  members_.leave();
  leases_.ask_again();  // The new status travels with the lease requests.
}

bool ShardServer::is_idle() const {
  if (!peers_.exist()) {
    return !has_work() && std::ranges::all_of(shards_, [](const LocalShard& local) {
      const shard::Shard& shard = local.replica->shard();
      return local.client.is_idle() && shard.outboxes().bytes() == 0 &&
             shard.wills().due().empty() &&
             (!local.leadership || local.leadership->proposals().empty());
    });
  }
  // Without a majority no shard gets a leader, and without a replica this node hears of none. So
  // waiting is useless then. Otherwise both lanes and requests must finish: the sessions of
  // publishers are closed after their messages.
  const bool somebody_will_lead = members_.takes_part() && peers_.reaches_majority() &&
                                  !members_.is_incomplete(shards_.identity().node);
  const auto is_done = [&](const KnownShard& known) {
    // An outline keeps a dead leader until the next is elected, so the peer session counts too.
    const auto leader = known.client().leader();
    const bool is_led = leader && (!known.follows_outline() || peers_.sessions().is_open(*leader));
    // Among many nodes, a shard may be between two leaders while another has lost its majority.
    const bool was_led =
        shards_.identity().is_spread && leases_.is_fresh(known.id(), shards_.now());
    return known.client().is_idle() || (!is_led && !was_led && !somebody_will_lead);
  };
  return std::ranges::all_of(shards_.known(), is_done) && peers_.sessions().is_all_read() &&
         !balancer_.has_to_hand_over() && !members_.is_needed() && groups_.is_idle();
}

}  // namespace godwit::shard_server
