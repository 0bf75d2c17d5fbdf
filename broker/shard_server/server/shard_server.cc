#include "broker/shard_server/server/shard_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <tuple>
#include <utility>

#include "base/check.h"
#include "broker/shard_server/common/mutant.h"
#include "cluster/replica/disk/end_marker.h"

namespace godwit::shard_server {

namespace {

// Raft must accept the largest entry that a shard replica makes, and a second one while the first
// is uncommitted.
replica::DriverOptions with_room_for_entries(replica::DriverOptions options) {
  options.raft.entry_bytes_max = kEntryBytesMax;
  options.raft.uncommitted_bytes_max = 2 * kEntryBytesMax;
  return options;
}

}  // namespace

Finished finished(const replica::CommitWork& work) {
  Finished finished{.number = work.number};
  for (const replica::StateWrite& state : work.states) {
    finished.states.push_back(state.group);
  }
  finished.staged = work.staged.size();
  return finished;
}

ShardServer::ShardServer(const ServerPorts& ports, const ServerIdentity& identity,
                         const ServerLimits& limits, const replica::DriverOptions& options)
    : ports_(ports),
      probe_(ports.metrics),
      identity_(identity),
      limits_(limits),
      heartbeat_interval_(options.raft.heartbeat_interval),
      queue_(ports.store),
      driver_({*this, queue_, *this, *this, ports.clock, ports.random, ports.probe},
              with_room_for_entries(options)),
      peer_sessions_(identity.process),
      node_routes_(identity.process, identity.thread_count, peer_sessions_),
      gossip_(identity.node),
      incoming_snapshots_(queue_, probe_) {}

ShardServer::~ShardServer() = default;

Result<void, shard::ApplyError> ShardServer::add(ShardId shard, raft::ReplicaId id,
                                                 raft::Recovered recovered,
                                                 std::uint32_t generation) {
  auto replica = read(shard, recovered, generation);
  if (!replica) {
    return fail(std::move(replica.error()));
  }
  return add(*std::move(replica), id, std::move(recovered));
}

Result<std::unique_ptr<ShardReplica>, shard::ApplyError> ShardServer::read(
    ShardId shard, const raft::Recovered& recovered, std::uint32_t generation) const {
  auto replica = std::make_unique<ShardReplica>(
      shard, identity_, limits_, ports_.store,
      ShardReplica::Start{recovered.applied, replica::end_of(recovered).index, generation});
  if (auto loaded = replica->load(); !loaded) {
    return fail(std::move(loaded.error()));
  }
  return replica;
}

Result<void, shard::ApplyError> ShardServer::add(std::unique_ptr<ShardReplica> replica,
                                                 raft::ReplicaId id, raft::Recovered recovered) {
  const ShardId shard = replica->shard().id();
  if (auto added =
          incoming_snapshots_.add(ports_.store, group_of(shard), id, replica->generation());
      !added) {
    return fail(shard::ApplyError{added.error().text});
  }
  replicas_.emplace(shard, std::move(replica));
  shard_clients_.emplace(std::piecewise_construct, std::tuple(shard),
                         std::tuple(shard, std::cref(limits_)));
  for (const raft::Member& member : recovered.applied.configuration.members()) {
    if (member.node != identity_.node) {
      peer_sessions_.add(member.node);
      gossip_.add(member.node);
    }
  }
  driver_.add({group_of(shard), id}, std::move(recovered));
  return {};
}

void ShardServer::use(const access::Logins* logins) {
  for (const auto& [shard, replica] : replicas_) {
    replica->use(logins);
  }
}

void ShardServer::set_policy(const access::Policy& policy) {
  for (const auto& [shard, replica] : replicas_) {
    replica->set_policy(policy);
  }
}

void ShardServer::met(NodeId node, bool knows_verdicts) {
  if (knows_verdicts) {
    earlier_nodes_.erase(node);
  } else {
    earlier_nodes_.insert(node);
  }
  met_nodes_.insert(node);
  const bool has_met_all = met_nodes_.size() >= peer_sessions_.partners().size();
  for (const auto& [shard, replica] : replicas_) {
    replica->write_verdicts(earlier_nodes_.empty());
    replica->count_late_acks(earlier_nodes_.empty() && has_met_all);
  }
}

// --- input ---------------------------------------------------------------------------------------

void ShardServer::take(records::ShardMail& mail) {
  for (Publish& one : mail.publishes) {
    submit(std::move(one));
  }
  for (const records::NodePublish& message : mail.node_publishes) {
    bring(message);
  }
  for (const records::ClientLeft& client : mail.clients_left) {
    shard_clients_.at(client.shard).leave(client.connection);
  }
  for (Request& one : mail.requests) {
    request(std::move(one));
  }
  for (const records::RoutesTold& routes : mail.routes_heard) {
    heard(routes);
  }
  for (const records::NodeRoute& change : mail.node_routes) {
    node_routes_.change(change, identity_.node, answers_);
  }
  for (const records::NodeBarrier& barrier : mail.node_barriers) {
    node_routes_.wait(barrier);
  }
  for (const records::RetainedBarrier& barrier : mail.retained_barriers) {
    reads_.wait({barrier});
  }
  if (!mail.given_up.empty()) {
    give_up(mail.given_up);
  }
  mail.clear();
}

void ShardServer::give_up(const std::vector<records::GivenUp>& all) {
  if (planted(Mutant::kKeepsGivenUp)) {
    return;
  }
  std::vector<const records::GivenUp*> by_sessions(replicas_.size());
  for (const records::GivenUp& one : all) {
    by_sessions.at(one.sessions.value()) = &one;
  }
  const auto is_theirs = [&](ThreadIndex front, const records::MessageRecord& message) {
    // `publisher` is the hash that assigned the client's session to its shard.
    const records::GivenUp* one =
        message.publisher == 0 ? nullptr : by_sessions[message.publisher % replicas_.size()];
    return one != nullptr && one->of_front.value_or(front) == front;
  };
  for (const auto& [shard, replica] : replicas_) {
    replica->lane().give_up(is_theirs, answers_);
  }
}

void ShardServer::request(Request request) {
  const ShardId to = request.shard;
  if (peer_sessions_.has_partners()) {
    shard_clients_.at(to).ask(std::move(request), answers_);
  } else {
    replica(to).request(std::move(request), answers_);
  }
}

void ShardServer::submit(Publish publish) {
  ShardReplica& to = replica(publish.shard);
  to.append_to_lane(std::move(publish), answers_);
}

void ShardServer::finish(const Finished& finished) {
  for (const raft::GroupId group : finished.states) {
    replica(shard_of(group)).saved();
  }
  incoming_snapshots_.written(finished.staged, to_peers_.taken);
  if (finished.number != replica::WriteNumber()) {
    driver_.written(finished.number);
  }
}

// --- the turn ------------------------------------------------------------------------------------

void ShardServer::turn() {
  driver_.turn();
  if (peer_sessions_.has_partners()) {
    ask_own_replicas();
    ask_leaders(ports_.clock.now());
  }
  // The committed entries have made room for new ones.
  propose();
  hurry_routes();
  if (driver_.has_work()) {
    driver_.continue_turn();
  }
  if (peer_sessions_.has_partners()) {
    answer_readers();
    write_peer_batches();
  }
  save_due();
  give_fetched();
  if (std::exchange(has_applied_, false)) {
    count_holdings();
  }
}

void ShardServer::count_holdings() {
  Holdings all{.shards = static_cast<std::int64_t>(replicas_.size())};
  for (const auto& [shard, replica] : replicas_) {
    all.session_bytes += static_cast<std::int64_t>(replica->shard().session_bytes());
    if (!replica->leads()) {
      continue;  // The shard's leader counts its sessions and messages.
    }
    ++all.shards_led;
    shard::Sessions& sessions = replica->shard().sessions();
    all.sessions += static_cast<std::int64_t>(sessions.size());
    all.sessions_absent += static_cast<std::int64_t>(sessions.absent_count());
    all.subscriptions += static_cast<std::int64_t>(sessions.subscription_count());
    all.queued_messages += sessions.queued().messages;
    all.queued_bytes += sessions.queued().bytes;
  }
  probe_.holds(all);
  const bool has_room = static_cast<std::size_t>(all.session_bytes) < limits_.session_bytes_max;
  if (std::exchange(has_room_, has_room) != has_room) {
    for (const auto& [shard, replica] : replicas_) {
      replica->set_has_room(has_room);
    }
  }
}

void ShardServer::propose() {
  const Instant now = ports_.clock.now();
  std::size_t bytes_in_flight = 0;
  for (const auto& [shard, replica] : replicas_) {
    bytes_in_flight += replica->bytes_in_flight();
  }
  auto next =
      replicas_.lower_bound(std::exchange(proposes_first_, std::nullopt).value_or(ShardId()));
  for (std::size_t left = replicas_.size(); left > 0; --left, ++next) {
    next = next == replicas_.end() ? replicas_.begin() : next;
    const std::size_t before = bytes_in_flight;
    if (!propose(next->first, *next->second, bytes_in_flight, now) && !proposes_first_) {
      // A shard that has just proposed an entry waits behind all others.
      const auto skipped = static_cast<std::uint16_t>(bytes_in_flight > before ? 1 : 0);
      proposes_first_ = ShardId(next->first.value() + skipped);
    }
  }
}

bool ShardServer::propose(ShardId shard, ShardReplica& replica, std::size_t& bytes_in_flight,
                          Instant now) {
  if (!replica.knows_all()) {
    return true;
  }
  receive_processes(shard, replica);
  admit(replica);
  while (!is_handed_over(shard)) {
    if (bytes_in_flight >= limits_.bytes_in_flight_max && replica.has_much_waiting()) {
      return false;
    }
    auto entry = replica.next_entry(now);
    if (!entry) {
      break;
    }
    const std::size_t bytes = (*entry)->size();
    const auto proposed = driver_.propose(group_of(shard), std::array{*std::move(entry)});
    if (!proposed) {
      // Leadership has just ended. The outcome of the requests is unknown, and their senders may
      // resend them. No other error is possible: the replica's limits are within those of Raft.
      CHECK(proposed.error() == raft::ProposeError::kNotLeader);
      replica.proposed({}, 0);
      replica.follow(answers_);
      break;
    }
    replica.proposed(proposed->first, bytes);
    bytes_in_flight += bytes;
    if (planted(Mutant::kAnswersBeforeCommit)) {
      replica.lane().taken(records::LaneSequence(UINT64_MAX), answers_);
    }
  }
  return true;
}

bool ShardServer::is_handed_over(ShardId shard) const {
  return core(shard).refuses_proposals() == raft::ProposeError::kTransferring;
}

void ShardServer::save_due() {
  const Instant now = ports_.clock.now();
  auto next = replicas_.upper_bound(saved_last_);
  for (std::size_t left = replicas_.size(); left > 0 && failure_.empty(); --left, ++next) {
    next = next == replicas_.end() ? replicas_.begin() : next;
    if (auto write = next->second->save_if_due(now)) {
      saved_last_ = next->first;
      queue_.save(*std::move(write));
      return;
    }
  }
}

void ShardServer::for_each_route(const std::function<void(const RouteTold&)>& visit) {
  for (const auto& [shard, replica] : replicas_) {
    if (!planted(Mutant::kRoutesForgotten)) {
      for_each_route_of(shard, visit);
    }
  }
}

void ShardServer::for_each_route_of(ShardId shard,
                                    const std::function<void(const RouteTold&)>& visit) {
  shard::Sessions& sessions = replica(shard).shard().sessions();
  sessions.for_each([&](const shard::DurableSession& session) {
    for (const records::Subscribe::One& one : sessions.subscriptions(session)) {
      if (shard::brings_messages(one)) {
        visit({shard, session.row.tenant, one.filter, true});
      }
    }
  });
}

void ShardServer::for_each_group(const std::function<void(TenantId, records::GroupId)>& visit) {
  for (auto& [shard, replica] : replicas_) {
    replica->shard().sessions().for_each([&](const shard::DurableSession& session) {
      if (const auto group = records::group_of(session.row.client_id);
          group && !session.row.ended) {
        visit(session.row.tenant, *group);
      }
    });
  }
}

bool ShardServer::has_settled() const {
  return std::ranges::all_of(replicas_, [](const auto& one) {
    const ShardReplica& replica = *one.second;
    return replica.attachment() != records::Attachment() &&
           !replica.shard().outboxes().wait_for_shards();
  });
}

void ShardServer::forget_routes_told() {
  std::erase_if(answers_.all, [](const Answers::One& one) {
    return std::holds_alternative<RouteTold>(one.answer);
  });
}

bool ShardServer::is_idle() const {
  if (peer_sessions_.has_partners()) {
    // Without a majority no shard gets a leader, so waiting is useless. Otherwise both lanes and
    // requests must finish: the sessions of publishers are closed after their messages.
    const std::vector<NodeId> partners = peer_sessions_.partners();
    const auto reached = static_cast<std::size_t>(
        std::ranges::count_if(partners, [&](NodeId node) { return peer_sessions_.is_open(node); }));
    const bool somebody_will_lead = 2 * (reached + 1) > partners.size() + 1;
    const auto is_done = [&](const auto& one) {
      const auto& [shard, shard_client] = one;
      return (!shard_client.leader() && !somebody_will_lead) ||
             (shard_client.is_idle() && replicas_.at(shard)->lane().bytes() == 0);
    };
    return std::ranges::all_of(shard_clients_, is_done) && peer_sessions_.is_all_read() &&
           std::ranges::none_of(replicas_, [&](const auto& one) {
             return one.second->leads() && successor(one.first, *one.second);
           });
  }
  return !driver_.has_work() &&
         std::ranges::all_of(replicas_, [](const auto& one) { return one.second->is_idle(); });
}

void ShardServer::save_all() {
  for (auto& [shard, replica] : replicas_) {
    // Changes made while the last save is in progress are recovered from the log.
    if (failure_.empty() && !replica->saving() &&
        replica->saved_index() != driver_.find(group_of(shard))->log().applied()) {
      queue_.save(replica->save());
    }
  }
}

void ShardServer::give_fetched() {
  for (replica::CommitQueue::Answer& answer : queue_.take_fetched()) {
    if (answer.fetched) {
      driver_.fetched(answer.group, *std::move(answer.fetched));
    } else {
      fail_with(shard_of(answer.group), answer.fetched.error().text);
    }
  }
}

Instant ShardServer::next_deadline() const {
  Instant soonest = driver_.next_deadline();
  for (const auto& [shard, replica] : replicas_) {
    const bool is_held = is_handed_over(shard) || (proposes_first_ && replica->has_much_waiting());
    soonest = std::min(soonest, replica->next_deadline(is_held));
  }
  return std::min({soonest, peer_sessions_.next_deadline(), reads_.next_deadline()});
}

void ShardServer::fail_with(ShardId shard, const std::string& text) {
  if (failure_.empty()) {
    failure_ = fmt::format("shard {} cannot go on: {}", shard.value(), text);
  }
}

}  // namespace godwit::shard_server
