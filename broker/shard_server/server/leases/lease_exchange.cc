#include "broker/shard_server/server/leases/lease_exchange.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "cluster/membership/state.h"

namespace godwit::shard_server {
namespace {

// Leases are checked for expiry at this interval. That is enough, because they last for seconds.
constexpr Duration kLookInterval = std::chrono::milliseconds(100);
// A node stays ready while a shard has no leader for this long. Every hand-over has such a moment,
// and requests simply wait for the next leader.
constexpr Duration kElectionGrace = std::chrono::seconds(1);
// During an outage, the restart of a witness leaves all nodes without routes. They stay ready for
// this long, because no client would be better off elsewhere.
constexpr Duration kWitnessGrace = std::chrono::minutes(1);
// A node that keeps a SUBSCRIBE waiting this long gets no further lease on routes, so that the wait
// ends. A shorter wait is no reason, because in a busy shard some SUBSCRIBE always waits.
constexpr Duration kRoutePatience = std::chrono::seconds(1);
// No more nodes than a cluster has can leave it within one lease.
constexpr std::size_t kFormerMembersMax = membership::kNodesMax + membership::kEdgesMax;

// Returns whether a shard that is led here will soon be able to reply to a request. The replies of
// a spread cluster come from several sets of followers, and would each take a peer batch.
bool awaits_confirmation(const LocalShards& shards, Instant received, Instant now) {
  constexpr Duration kAwaitedMax = std::chrono::milliseconds(300);  // A heartbeat is due by then.
  return shards.identity().is_spread && now < received + kAwaitedMax &&
         std::ranges::any_of(
             shards,
             [&](const LocalShard& local) {
               return local.leadership &&
                      shards.core(local.id).quorum_confirmed_at().value_or(received) < received;
             });
}

// Returns the attachment of the leader's own process, if its lease may be renewed.
std::optional<records::Attachment> own_attachment(Leadership* leadership, NodeId self) {
  if (leadership == nullptr || !leadership->is_attached(self)) {
    return std::nullopt;
  }
  return leadership->processes().attachment_of(self);
}

}  // namespace

void LeaseExchange::keep(Instant now) {
  for (auto& [node, requests] : requests_) {
    for (LeaseRequest& request : requests) {
      if (request.open > 0 && peers_.sessions().is_open(node) &&
          !awaits_confirmation(shards_, request.received, now)) {
        grant(node, request, now);
      }
    }
  }
  const bool looks = now >= next_look_;
  if (looks) {
    shards_.busy().wake_due(kNever);
  }
  Answers done;
  shards_.for_each_busy([&](LocalShard& local) {
    if (local.leadership) {
      local.leadership->replies().answer_subscribed(now, done);
    }
  });
  router_.send(done);
  if (looks) {
    for (KnownShard& known : shards_.known()) {
      look(known, now);
    }
    next_look_ = now + kLookInterval;
    look_at_readiness(now);
  }
  tell_fronts();
}

// Heartbeats cause enough turns on a node with votes. In a spread cluster a node may have none.
Instant LeaseExchange::next_deadline() const {
  if (shards_.identity().is_edge) {
    return next_look_;
  }
  return shards_.identity().is_spread ? next_look_ + 2 * kLookInterval : kNever;
}

void LeaseExchange::grant(NodeId node, LeaseRequest& request, Instant now) {
  for (std::size_t number = 0; number < request.replies.size(); ++number) {
    Reply& reply = request.replies[number];
    if (reply == Reply::kFinal) {
      continue;
    }
    const ShardId shard(static_cast<std::uint16_t>(number));
    if (!shards_.holds(shard)) {
      reply = Reply::kFinal;
      --request.open;
      continue;
    }
    const raft::Raft& core = shards_.core(shard);
    const auto confirmed = core.quorum_confirmed_at();
    const bool is_leader =
        (confirmed && *confirmed >= request.received) || planted(Mutant::kLeaseWithoutQuorum);
    if (core.leader() != nullptr && !is_leader) {
      continue;  // The shard goes on resting until its next heartbeats are answered.
    }
    LocalShard& local = shards_.at(shard);
    if (!local.leadership) {
      reply = Reply::kFinal;  // Another node replies, or the next request gets it.
      --request.open;
      continue;
    }
    Leadership& leadership = *local.leadership;
    if (!is_leader || !leadership.knows_all()) {
      continue;
    }
    const bool is_attached = leadership.is_attached(node);
    if (!is_attached && reply == Reply::kUnattached) {
      continue;
    }
    reply = is_attached ? Reply::kFinal : Reply::kUnattached;
    request.open -= is_attached ? 1 : 0;
    renew(local, node, request, now);
  }
}

void LeaseExchange::renew(LocalShard& local, NodeId node, const LeaseRequest& request,
                          Instant now) {
  Leadership& leadership = *local.leadership;
  const bool routes = leadership.is_attached(node) && follows_closely(local.id, node) &&
                      !leadership.replies().waits_for(node, now, kRoutePatience);
  // A plain renewal waits for this node's own request, so an idle pair needs half the batches.
  const bool is_routine =
      shards_.identity().is_spread && routes && request.is_on_time &&
      leadership.granted_leases().has_renewed_since(node, now - 2 * held_.interval());
  peers_.sessions().to(node).renew_by(is_routine ? request.received + held_.interval() : now);
  leadership.granted_leases().allow(node, now, routes);
  leadership.feeds().promise(node, local.replica->applied());
  peers_.sessions().to(node).leases.push_back(
      {local.id, request.number, routes ? local.replica->applied().value() : 0,
       leadership.processes().attachment_of(node), local.replica->shard().wills().delayed_use(),
       local.replica->clock().at(now),
       std::chrono::floor<std::chrono::milliseconds>(now - request.received)});
}

// A node that is still being filled could not use the lease, and yet each SUBSCRIBE would have to
// wait for its end.
bool LeaseExchange::follows_closely(ShardId shard, NodeId node) const {
  if (const OutlineFeeds& feeds = shards_.leadership(shard)->feeds(); feeds.has(node)) {
    return feeds.follows(node) || planted(Mutant::kLeasesLoadingEdge);
  }
  const raft::Raft& core = shards_.core(shard);
  if (shards_.identity().is_spread) {
    return membership::votes_on(core.configuration(), node);
  }
  return std::ranges::none_of(core.configuration().learners(), [&](const raft::Member& learner) {
    return learner.node == node && !keeps_up(core, learner.replica, core.configuration_index());
  });
}

void LeaseExchange::look(KnownShard& known, Instant now) {
  Leadership* leadership = shards_.leadership(known.id());
  if (leadership != nullptr && leadership->knows_all()) {
    confirm(known.id(), own_attachment(leadership, shards_.identity().node), now);
    // The shorter length is always safe. But a node that is still reached may only be late.
    const auto length_of = [this](NodeId node, const records::LaneId& process) {
      if (farewells_.contains(node)) {
        return Duration();
      }
      const LeaseLengths::Lengths lengths = lengths_.of(node, process);
      return peers_.nobody_reaches(node) ? lengths.fresh : lengths.whole;
    };
    leadership->dismiss_lost_owners(length_of, now);
  } else if (leadership == nullptr && !held_.may_own(known.id(), now)) {
    known.client().attach_again_if_late(now, router_.to_fronts());
  }
}

// A node becomes ready only while nothing holds its publishers back. It has then caught up, and
// another node may be stopped. It stays ready through a pause that its clients survive, because one
// late leader would otherwise take all nodes out of a load balancer. It also stays ready
// beside shards that are down, as long as it may leave them out of publishes.
void LeaseExchange::look_at_readiness(Instant now) {
  const bool was_ready = std::exchange(is_ready_, !held_.abstains());
  last_led_.resize(shards_.size());
  std::int64_t down = 0;
  bool serves_any = false;
  for (KnownShard& known : shards_.known()) {
    const ShardId shard = known.id();
    Instant& led = last_led_[shard.value()];
    const bool leads = shards_.leadership(shard) != nullptr;
    const bool has_leader = leads || shards_.leader_of(shard);
    led = has_leader ? now : led;
    const bool serves = has_leader && is_fresh(shard, now) && has_caught_up(shard, now);
    const bool pauses = held_.may_own(shard, now) && now < led + kElectionGrace;
    const bool is_spared = !serves && held_.may_skip(shard, now) &&
                           (!known.witnesses().empty() || !has_caught_up(shard, now));
    const bool is_down = is_spared && !held_.may_own(shard, now);
    // A leader gives nothing up, because only a next one would match its due wills again (P-5).
    // It soon has a lease, or steps down.
    if (known.client().set_down((is_down || held_.abstains()) && !leads, router_.to_fronts())) {
      recall_batches(shard);
    }
    down += is_down ? 1 : 0;
    serves_any = serves_any || pauses;
    // A node that a pause has made unready recovers although a shard stays down.
    is_ready_ = is_ready_ && (serves || is_down || (was_ready && (pauses || is_spared)));
  }
  is_ready_ = is_ready_ && std::cmp_less(down, shards_.size());
  last_outage_ = down > 0 && is_ready_ ? now : last_outage_;
  is_ready_ = is_ready_ || (was_ready && serves_any && now < last_outage_ + kWitnessGrace);
  probe_.shards_down_are(down);
}

void LeaseExchange::recall_batches(ShardId shard) {
  if (shards_.identity().has_cutoffs() && !planted(Mutant::kGivesUpSilently)) {
    records::Cutoff cutoff = peers_.sessions().cutoffs().find(shards_.identity().node, shard);
    ++cutoff.given_up;
    peers_.sessions().cutoffs().raise(cutoff);
  }
}

void LeaseExchange::confirm(ShardId shard, std::optional<records::Attachment> attachment,
                            Instant now) {
  if (const auto confirmed = shards_.core(shard).quorum_confirmed_at(); confirmed && attachment) {
    held_.leads(shard, *attachment, *confirmed, now);
    if (!planted(Mutant::kStaysDownWithLease)) {
      end_down_if_leased(shard);
    }
  }
}

// A front that gets the lease accepts publishes for the shard, so they must not be refused here.
void LeaseExchange::end_down_if_leased(ShardId shard) {
  if (std::as_const(shards_).known().at(shard).client().is_down() &&
      held_.may_own(shard, shards_.now())) {
    shards_.known().at(shard).client().set_down(false, router_.to_fronts());
  }
}

void LeaseExchange::tell_fronts() {
  for (const records::LeaseState& lease : held_.take_news()) {
    router_.to_fronts().tell_every(shards_.identity().thread_count, lease);
  }
}

// --- other nodes ---------------------------------------------------------------------------------

void LeaseExchange::ask(Instant now) {
  for (const NodeId node : peers_.sessions().partners()) {
    const std::uint64_t request = peers_.sessions().is_open(node) ? held_.ask(node, now) : 0;
    if (request == 0) {
      continue;  // The previous request may still be in the draft, and must stay.
    }
    records::PeerBatch& draft = peers_.sessions().to(node);
    if (has_left_) {
      draft.is_farewell = !is_edge(node);
      continue;
    }
    draft.lease_request = request;
    draft.lease_length = std::chrono::ceil<std::chrono::milliseconds>(held_.length());
    draft.lease_fresh_length = std::chrono::ceil<std::chrono::milliseconds>(held_.fresh_length());
    draft.statuses =
        shards_.identity().is_spread ? peers_.gossip().lacked_by(node) : peers_.gossip().told();
    if (shards_.identity().is_edge) {  // The storage nodes pass the others on.
      std::erase_if(draft.statuses,
                    [&](const auto& one) { return one.node != shards_.identity().node; });
    }
    for (KnownShard& known : shards_.known()) {
      if (known.client().leader() == node) {
        draft.routes_known.push_back({known.id(), known.known_routes().value()});
      }
    }
  }
}

void LeaseExchange::ask_again() {
  for (const NodeId node : peers_.sessions().partners()) {
    held_.ask_again(node);
  }
}

void LeaseExchange::meet(NodeId node) {
  requests_.erase(node);
  held_.ask_again(node);
}

void LeaseExchange::forget(NodeId node) {
  requests_.erase(node);
  held_.forget(node);
  // The node may still own sessions. Without its lengths, their clients would wait twice as long.
  former_.push_back(node);
  if (former_.size() > kFormerMembersMax) {
    lengths_.forget(former_.front());
    farewells_.erase(former_.front());
    former_.pop_front();
  }
}

void LeaseExchange::has_new_leader(ShardId shard) {
  if (!held_.may_own(shard, shards_.now() + held_.length() - 2 * held_.interval())) {
    ask_again();
  }
}

bool LeaseExchange::say_farewell() {
  if (!std::exchange(has_left_, true)) {
    ask_again();
  }
  return std::ranges::all_of(peers_.sessions().partners(), [&](NodeId node) {
    return is_edge(node) || farewells_.contains(node) || !peers_.sessions().is_open(node);
  });
}

void LeaseExchange::hear_farewell(NodeId from) {
  if (is_edge(from) == shards_.identity().is_edge) {
    return;
  }
  farewells_.insert(from);
  if (is_edge(from)) {
    requests_.erase(from);
    peers_.sessions().to(from).is_farewell = true;
    next_look_ = Instant::min();
  }
}

void LeaseExchange::hear_request(NodeId from, const records::PeerBatch& peer_batch) {
  if (shards_.identity().is_edge) {
    return;  // The request has only brought the statuses.
  }
  lengths_.hear(from, peer_batch.from, {peer_batch.lease_length, peer_batch.lease_fresh_length});
  std::deque<LeaseRequest>& requests = requests_[from];
  const bool is_on_time = !requests.empty() && peer_batch.lease_fresh_length >= kLeaseFreshMax &&
                          shards_.now() < requests.back().received + 2 * held_.interval() &&
                          shards_.now() > requests.back().received + held_.interval() / 2;
  requests.push_back({peer_batch.lease_request, shards_.now(), std::vector<Reply>(shards_.size()),
                      shards_.size(), is_on_time});
  if (requests.size() > kLeaseRequestsMax) {
    requests.pop_front();
  }
}

void LeaseExchange::hear(NodeId from, const records::Lease& lease) {
  KnownShard* known = shards_.known().find(lease.shard);
  if (known == nullptr) {
    return;
  }
  known->hear(lease, held_.asked_at(from, lease.request), shards_.now());
  held_.renewed(from, lease, shards_.now());
  end_down_if_leased(lease.shard);
  // The next entry may not come soon, so check now whether the lease on routes is valid.
  held_.knows(lease.shard, known->applied());
  if (known->client().leader() == from) {
    known->client().set_attachment(lease.attachment, router_.to_fronts());
  }
}

// --- routes --------------------------------------------------------------------------------------

void LeaseExchange::applied(LocalShard& local, AnswerRouter& router, Instant now) {
  if (local.known.follows_outline()) {
    return;
  }
  const LeaseProgress progress{
      .shard = local.id,
      .index = local.replica->applied(),
      .leads = local.leadership.has_value(),
      .changes_routes = local.replica->routes_changed_at() == local.replica->applied(),
      .has_verdict = local.replica->has_fragile_verdict(),
      .attachment = own_attachment(local.ready_leadership(), shards_.identity().node)};
  if (progress.changes_routes) {
    local.known.await_fronts(router.to_fronts());
  }
  if (Handover* handover = router.handover()) {
    handover->progress.push_back({router.to_fronts().all.size(), progress});
  } else {
    follow(progress, now);
  }
}

void LeaseExchange::follow(const LeaseProgress& progress, Instant now) {
  if (progress.leads && (progress.changes_routes || progress.has_verdict)) {
    to_hurry_.push_back(progress.shard);
  }
  if (progress.leads) {
    confirm(progress.shard, progress.attachment, now);
  } else {
    held_.knows(progress.shard, progress.index);
  }
  tell_fronts();  // A front needs the lease, or it would close the clients that it accepts.
}

void LeaseExchange::heard(ShardId shard, const records::RoutesTold& routes) {
  KnownShard& known = shards_.known().at(shard);
  const auto leader = shards_.leader_of(shard);
  // A leader on this node needs no message: it checks the known routes in each turn.
  if (known.front_routes().heard(routes) && leader) {
    peers_.sessions().to(*leader).routes_known.push_back({shard, known.known_routes().value()});
  }
}

void LeaseExchange::hurry_commits() {
  for (const ShardId shard : std::exchange(to_hurry_, {})) {
    if (shards_.holds(shard)) {
      shards_.driver().tell_commit(group_of(shard));
    }
  }
}

}  // namespace godwit::shard_server
