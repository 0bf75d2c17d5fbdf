#include "broker/shard_server/server/routes/witness_exchange.h"

#include <algorithm>

#include "broker/shard_server/common/first_number.h"

namespace godwit::shard_server {
namespace {

constexpr Duration kWitnessLookInterval = std::chrono::milliseconds(100);
// A revocation begins so long after a node's last lease on routes. If the node is dead, it is done
// before that lease ends.
constexpr Duration kRevokesAfter = std::chrono::seconds(2);
constexpr Duration kQuorumSilenceMax = std::chrono::milliseconds(900);

}  // namespace

WitnessExchange::WitnessExchange(const Needs& needs)
    : needs_(needs),
      witness_(needs.shards.identity().shard_count, needs.shards.identity().started,
               kUniqueEpochs + first_number(needs.shards.identity().process)),
      vouches_(needs.shards.identity().shard_count, needs.held.fresh_length(),
               first_number(needs.shards.identity().process)),
      last_revocation_(first_number(needs.shards.identity().process)) {}

Witness& WitnessExchange::witness() {
  if (!std::exchange(is_loaded_, true)) {
    witness_.load(needs_.members.membership().record().route_epochs);
    if (witness_.lends()) {
      needs_.outages.honour_former_loans();
    }
  }
  return witness_;
}

void WitnessExchange::meet(NodeId node) {
  witness().meet(node);
  for (LocalShard& local : needs_.shards) {
    if (local.leadership) {
      for (auto& [of, revoking] : local.leadership->granted_leases().revoking()) {
        revoking.asked.erase(node);
      }
    }
  }
}

void WitnessExchange::hear(NodeId from, const records::PeerBatch& peer_batch) {
  needs_.outages.hear(from, peer_batch);
  if (peer_batch.witness_query.number != 0) {
    needs_.sessions.to(from).witness_reply =
        witness().answer(from, peer_batch.witness_query, needs_.shards.now());
    const bool is_routine =
        needs_.shards.identity().is_spread && peer_batch.witness_query.shards.empty();
    needs_.sessions.to(from).renew_by(needs_.shards.now() +
                                      (is_routine ? needs_.held.interval() : Duration()));
  }
  if (is_edge(from)) {
    return;
  }
  if (peer_batch.witness_reply.number != 0) {
    hear(from, peer_batch.from, peer_batch.witness_reply);
  }
  for (const records::Revocation& revocation : peer_batch.revocations) {
    hear(from, revocation);
  }
  if (!peer_batch.revocations.empty()) {
    report_done(needs_.shards.now());
  }
}

void WitnessExchange::look(Instant now) {
  const ServerIdentity& self = needs_.shards.identity();
  const bool is_round = now >= next_query_ && self.has(membership::Feature::kWitnesses);
  const bool takes_leases_along = is_round && self.is_spread;
  if (now < next_look_ && !takes_leases_along) {
    return;
  }
  next_look_ = now + kWitnessLookInterval;
  if (is_round) {
    next_query_ = now + needs_.held.interval();
    ask(now);
  }
  if (takes_leases_along) {
    // Peer batches are most of the work of an idle node among many, so both requests share them.
    for (const NodeId node : needs_.sessions.partners()) {
      needs_.held.ask_again(node);
    }
  }
  std::erase_if(partings_, [&](const auto& one) {
    const auto [shard, node] = one.first;
    if (!needs_.shards.holds(shard)) {
      return true;
    }
    const shard::Lanes& lanes = needs_.shards.replica(shard).shard().lanes();
    return one.second.term != needs_.shards.core(shard).role().term || lanes.may_vouch(node) ||
           !lanes.witnesses().contains(node);
  });
  for (LocalShard& local : needs_.shards) {
    // A leader that is losing its majority must not take the witnesses from those who remain.
    // Raft's lease does not tell that, because a failed transfer ends it for the whole term.
    if (local.ready_leadership() == nullptr ||
        needs_.shards.core(local.id).quorum_confirmed_at() <= now - kQuorumSilenceMax) {
      continue;
    }
    revoke_silent(local, now);
    if (is_round) {
      review_enrolments(local, now);
    }
  }
  report_done(now);
}

// --- this node's routes --------------------------------------------------------------------------

std::vector<NodeId> WitnessExchange::witnesses_of(ShardId shard) {
  // A new replica is behind what this node has confirmed.
  const LocalShard* local = needs_.shards.find(shard);
  return local != nullptr && local->kept ? std::vector<NodeId>()
                                         : needs_.shards.known().at(shard).witnesses();
}

// A vouch delays a revocation, so it is asked for only after a renewal has failed to come.
void WitnessExchange::ask(Instant now) {
  std::set<NodeId> witnesses;
  std::vector<ShardId> silent;
  for (const KnownShard& known : needs_.shards.known()) {
    const std::vector<NodeId> its = witnesses_of(known.id());
    witnesses.insert(its.begin(), its.end());
    if (const Instant leased = needs_.held.has_all_until(known.id());
        !its.empty() && leased != Instant::min() && now > leased + 5 * needs_.held.interval() / 2) {
      silent.push_back(known.id());
    }
  }
  const records::WitnessQuery query = vouches_.ask(witnesses, std::move(silent), now);
  const ServerIdentity& self = needs_.shards.identity();
  for (const NodeId node : witnesses) {
    if (node == self.node) {
      hear(node, self.process, witness().answer(node, query, now));
    } else {
      needs_.sessions.to(node).witness_query = query;
    }
  }
}

void WitnessExchange::hear(NodeId from, const records::LaneId& process,
                           const records::WitnessReply& reply) {
  for (const ShardId shard : vouches_.hear(from, process, reply, needs_.shards.now())) {
    needs_.held.vouched(
        shard, vouches_.until(shard, witnesses_of(shard), needs_.held.has_all_until(shard)));
  }
}

// --- revocations ---------------------------------------------------------------------------------

void WitnessExchange::hear(NodeId from, const records::Revocation& revocation) {
  if (!revocation.is_done) {
    witness().revoke(from, revocation);
  } else if (Leadership* leadership = needs_.shards.leadership(revocation.shard)) {
    auto& all = leadership->granted_leases().revoking();
    if (const auto its = all.find(revocation.node);
        its != all.end() && its->second.number == revocation.number) {
      its->second.done.insert(from);
    }
  }
}

void WitnessExchange::report_done(Instant now) {
  if (needs_.shards.identity().has(membership::Feature::kLostShards)) {
    needs_.outages.allow_loans(witness().note_lending(needs_.outages.wants_to_lend(now)));
    if (auto epochs = witness().take_unstored()) {
      needs_.members.store_route_epochs(*std::move(epochs));
    }
    witness().synced(needs_.members.membership().record().route_epochs);
  }
  for (const auto& [leader, revocation] : witness().take_done(now)) {
    if (leader == needs_.shards.identity().node) {
      hear(leader, revocation);
    } else {
      needs_.sessions.to(leader).revocations.push_back(revocation);
    }
  }
}

void WitnessExchange::revoke(LocalShard& local, NodeId node) {
  GrantedLeases::Revoking& revoking = local.leadership->granted_leases().revoking()[node];
  if (revoking.number == 0) {
    revoking.number = ++last_revocation_;
  }
  for (const NodeId one : local.replica->shard().lanes().witnesses()) {
    if (needs_.members.is_shut_out(one)) {
      revoking.done.insert(one);  // No member listens to it any more.
    }
    if (revoking.done.contains(one) || !revoking.asked.insert(one).second) {
      continue;
    }
    const records::Revocation revocation{local.id, node, revoking.number};
    if (one == needs_.shards.identity().node) {
      hear(one, revocation);
    } else {
      needs_.sessions.to(one).revocations.push_back(revocation);
    }
  }
}

void WitnessExchange::revoke_silent(LocalShard& local, Instant now) {
  Leadership& leadership = *local.leadership;
  for (const NodeId node : local.replica->shard().lanes().enrolled()) {
    if (node == needs_.shards.identity().node) {
      continue;
    }
    const bool is_late = now >= leadership.granted_leases().routes_granted_at(node) + kRevokesAfter;
    if (!leadership.is_attached(node) || (is_late && leadership.replies().waits_for(node, now))) {
      revoke(local, node);
    }
  }
}

// --- enrolments ----------------------------------------------------------------------------------

void WitnessExchange::review_enrolments(LocalShard& local, Instant now) {
  Leadership& leadership = *local.leadership;
  const shard::Lanes& lanes = local.replica->shard().lanes();
  const auto stores = [](const auto& one) { return !is_edge(one.second.node); };
  const bool enrols =
      std::cmp_greater(std::ranges::count_if(lanes.attachments(), stores), kVouchesMin);
  for (const NodeId node : lanes.nodes()) {
    const auto step = next_step(local, node, enrols, now);
    if (step) {
      leadership.propose(records::Enrolment{node, *step});
    }
    if (step == records::Enrolment::Step::kForget) {
      leadership.granted_leases().forget(node);
      leadership.processes().leave(node);
    }
  }
}

std::optional<records::Enrolment::Step> WitnessExchange::next_step(LocalShard& local, NodeId node,
                                                                   bool enrols, Instant now) {
  using Step = records::Enrolment::Step;
  const auto step_if = [](bool is_due, Step step) {
    return is_due ? std::optional(step) : std::nullopt;
  };
  const shard::Lanes& lanes = local.replica->shard().lanes();
  const bool is_enrolled = lanes.enrolled().contains(node);
  if (!lanes.is_attached(node)) {
    return is_enrolled
               ? step_if(local.leadership->granted_leases().is_revoked(node, lanes.witnesses()) &&
                             has_parted(local, node, now),
                         Step::kRelease)
               : step_if(needs_.members.is_former(node), Step::kForget);
  }
  const bool should_witness = !is_edge(node) && needs_.members.should_witness(node);
  if (lanes.may_vouch(node)) {
    return step_if(!should_witness, Step::kDismiss);
  }
  if (lanes.witnesses().contains(node)) {
    return step_if(has_parted(local, node, now), Step::kDischarge);
  }
  const OutlineFeeds& feeds = local.leadership->feeds();
  if (!enrols || (feeds.has(node) && !feeds.follows(node))) {
    return std::nullopt;
  }
  return should_witness && lanes.has_room_for_witness() ? Step::kAppoint
                                                        : step_if(!is_enrolled, Step::kEnrol);
}

// A node counts only on witnesses that may vouch. So another one is of no use once every node knows
// that, or is revoked, and its last vouches have expired.
bool WitnessExchange::has_parted(LocalShard& local, NodeId node, Instant now) {
  const GrantedLeases& granted = local.leadership->granted_leases();
  const shard::Lanes& lanes = local.replica->shard().lanes();
  if (!lanes.witnesses().contains(node)) {
    return true;
  }
  const Parting begun{needs_.shards.core(local.id).role().term, local.replica->applied()};
  Parting& parting = partings_.try_emplace({local.id, node}, begun).first->second;
  const auto counts_on_it = [&](NodeId other) {
    return other != needs_.shards.identity().node &&
           granted.may_rely_on_less(other, parting.index, lanes.witnesses());
  };
  if (parting.ends == kNever && std::ranges::none_of(lanes.enrolled(), counts_on_it)) {
    parting.ends = now + with_margin(kLeaseFreshMax);
  }
  return now >= parting.ends;
}

}  // namespace godwit::shard_server
