#include "cluster/membership/membership.h"

#include <algorithm>

#include "base/check.h"
#include "cluster/membership/contacts/founding.h"
#include "cluster/membership/contacts/rise.h"
#include "cluster/membership/mutant.h"

namespace godwit::membership {

Membership::Membership(const Self& self, Record record, Random& random)
    : self_(self),
      random_(random),
      record_(std::move(record)),
      newest_(record_.state),
      promised_level_(record_.promised_level),
      links_(self.address, self.patience),
      facts_{std::vector<LocalReplica>(self.is_edge ? 0 : self.shape.groups)} {
  draw_spare();
  expect_members();
}

// The id has 62 random bits, and is far above those of the founders.
void Membership::draw_spare() {
  spare_ = raft::ReplicaId(random_.next_u64() >> 2U | std::uint64_t{1} << 62U);
}

// --- input ---------------------------------------------------------------------------------------

void Membership::connected(const Address& address, const ProcessId& process) {
  links_.connected(address, process);
  learn_from(address);
}

void Membership::hear(const Address& from, const ProcessId& process, Report report) {
  links_.hear(from, process, std::move(report));
  learn_from(from);
}

void Membership::learn_from(const Address& address) {
  const Report* report = links_.report_from(address);
  if (report == nullptr || !report->state || report->is_edge || !newest_) {
    return;
  }
  const State& state = *report->state;
  const Node* own = state.find_member(self_.address);
  const Node* sender = newest_->find(address);
  // All clusters from before the meta group have the same foundation, and differ in their disks.
  const bool is_ours =
      state.foundation == newest_->foundation &&
      (state.foundation.ballot > 0 || (own != nullptr && own->disk == self_.disk) ||
       (sender != nullptr && is_member(*newest_, *sender, *report)));
  if (is_ours || planted(Mutant::kTrustsForeignState)) {
    learn(state);
    if (state.is_spread()) {
      links_.forget_state(address);  // Each view of the peers would copy it.
    }
  }
}

void Membership::learn(const State& state) {
  if (newest_ && state.version > newest_->version) {
    newest_ = state;
  }
}

void Membership::ask_for(const Removal& removal, Instant now) {
  std::erase_if(removals_, [&](const auto& one) {
    return !newest_ || !newest_->is_spread() || one.first.node == removal.node;
  });
  removals_.emplace_back(removal, now + kRemovalPatience);
}

void Membership::ask_for_copies(std::size_t copies, Instant now) {
  wanted_copies_ = copies;
  spread_request_ends_ = now + kRemovalPatience;
  promise_level(level_of(copies == kVoters ? Feature::kSpread : Feature::kFiveCopies));
}

void Membership::promise_level(std::uint32_t level) {
  if (newest_ && !self_.is_edge && level > std::max(level_to_mark(), kChangesLevel) &&
      !hindrance_of_rising(*newest_, peers(), level)) {
    promised_level_ = level;
  }
}

void Membership::see(LocalFacts facts, Instant now) {
  for (std::uint32_t group = 0; group < facts.replicas.size(); ++group) {
    LocalReplica& replica = facts.replicas[group];
    replica.condition = condition_of(raft::GroupId(group), replica);
    if (replica.id == spare_ && replica.condition == Condition::kMissing) {
      draw_spare();
    }
  }
  now_ = now;
  if (newest_ && newest_->is_spread()) {
    steady(facts);
    time_moves();
  }
  facts_ = std::move(facts);
  expect_members();
  links_.look(record_.state ? &*record_.state : nullptr, now);
  if (newest_) {
    links_.look_for_edges(*newest_, self_.edge_patience, now);
    links_.look_for_lost(*newest_, self_.recopy_patience, now);
  }
  end_requests();
  if (newest_ && !self_.is_edge && level_to_mark() < kNewestLevel) {
    promise_level(links_.highest_promise(*newest_));
  }
}

void Membership::end_requests() {
  std::erase_if(removals_, [&](const auto& one) {
    const Node* asked = newest_ ? newest_->find(one.first.node) : nullptr;
    return asked == nullptr || asked->is_retiring || now_ >= one.second;
  });
  if (!newest_ || newest_->level() > kFirstLevel || now_ >= level_request_ends_) {
    level_request_ends_.reset();
  }
  if (!newest_ || (newest_->is_spread() && newest_->copies == wanted_copies_) ||
      now_ >= spread_request_ends_) {
    spread_request_ends_.reset();
  }
}

void Membership::time_moves() {
  const std::uint64_t version = newest_->version - newest_->edge_changes;
  if (std::exchange(timed_version_, version) != version) {
    const bool has_new_ring = std::exchange(timed_ring_, newest_->ring) != newest_->ring;
    moves_resume_ = std::max(moves_resume_, now_ + (has_new_ring ? kRingPause : kMovePause));
  }
}

void Membership::steady(LocalFacts& facts) {
  constexpr Duration kProgressInterval = std::chrono::seconds(1);
  facts.lacks_space = facts.lacks_space || now_ < lacks_space_until_;
  if (now_ < progress_due_) {
    facts.copied_bytes = facts_.copied_bytes;
  } else if (facts.copied_bytes != facts_.copied_bytes) {
    progress_due_ = now_ + kProgressInterval;
  }
}

Condition Membership::condition_of(raft::GroupId group, const LocalReplica& replica) const {
  if (record_.state && record_.state->is_spread() &&
      record_.state->replica_on(group, record_.node) == raft::ReplicaId()) {
    return Condition::kAbsent;
  }
  // The placement names another replica if this one comes from an old copy of the store.
  if (!record_.state || record_.state->replica_on(group, record_.node) != replica.id ||
      replica.id == raft::ReplicaId()) {
    return Condition::kMissing;
  }
  // A new replica that has to vote is whole only when it does. One that was whole stays so.
  const LocalReplica& before = facts_.replicas.at(group.value());
  // A process does not know what was whole before its start, and must not wait for a lost shard.
  const bool may_have_followed = replica.is_down && record_.state->nodes.size() > kVoters;
  const bool awaits_first_vote = replica.condition == Condition::kFollows && !may_have_followed &&
                                 record_.state->placement[group.value()].is_voter(replica.id) &&
                                 (before.id != replica.id || !is_whole(before.condition));
  return awaits_first_vote ? Condition::kLearns : replica.condition;
}

void Membership::expect_members() {
  std::vector<Address> addresses = record_.state ? std::vector<Address>() : self_.shape.seeds;
  if (const State* state = record_.state ? &*record_.state : state_of_others()) {
    std::ranges::transform(state->nodes, std::back_inserter(addresses), &Node::address);
  }
  if (record_.state) {
    std::ranges::transform(record_.state->edges, std::back_inserter(addresses), &Node::address);
  }
  links_.expect(addresses);
}

void Membership::written() {
  CHECK(writing_);
  record_ = *std::exchange(writing_, std::nullopt);
  expect_members();
}

// --- changes of the disk -------------------------------------------------------------------------

std::optional<Change> Membership::take_change() {
  if (writing_) {
    return std::nullopt;
  }
  // A member mostly has nothing to write, and finds that out without a copy of its state.
  const auto is_in_order = [](const LocalReplica& one) {
    return one.condition == Condition::kAbsent ? one.id == raft::ReplicaId()
                                               : one.condition != Condition::kMissing;
  };
  if (record_.state && record_.state->version == newest_->version &&
      record_.promised_level == promised_level_ && record_.route_epochs == route_epochs_ &&
      record_.known_removals == known_removals_ && !is_orphaned() &&
      std::ranges::all_of(facts_.replicas, is_in_order)) {
    return std::nullopt;
  }
  Change change{.record = newest_ ? Record{record_.pledge, record_.node, newest_}
                                  : apply_for_membership()};
  change.record.promised_level = promised_level_;
  change.record.route_epochs = route_epochs_;
  change.record.known_removals = known_removals_;
  change.record.is_orphaned = record_.is_orphaned || is_orphaned();
  add_replicas(change);
  drop_replicas(change);
  if (change.record == record_ && change.groups.empty() && change.dropped.empty()) {
    return std::nullopt;
  }
  writing_ = change.record;
  newest_ = change.record.state;
  return change;
}

Record Membership::apply_for_membership() const {
  const Peers all = peers();
  if (const State* state = state_of_others()) {
    const Node* node = state->find_member(self_.address);
    return node != nullptr && is_admitted(*state, *node, all.at(self_.address).report)
               ? Record{record_.pledge, node->id, *state}
               : record_;
  }
  // A member shows its state when it has heard that this node has none. An edge node may have
  // outlived its cluster, so it keeps no new one from being founded.
  const auto is_founded = [](const auto& one) {
    return !one.second.report.is_applicant() && !one.second.report.is_edge;
  };
  if (self_.is_edge || std::ranges::any_of(all, is_founded)) {
    return record_;
  }
  FoundingStep step = found(self_.address, all, self_.shape);
  if (step.founded) {
    return {record_.pledge, step.founded->find(self_.address)->id, std::move(step.founded)};
  }
  return {.pledge = step.pledge.value_or(record_.pledge), .has_data = record_.has_data};
}

Address Membership::older_cluster() const {
  if (newest_ && self_.may_found) {
    for (const Address& address : links_.addresses()) {
      if (const Report* report = links_.report_from(address);
          report != nullptr && is_of_older_cluster(*newest_, address, *report)) {
        return address;
      }
    }
  }
  return {};
}

bool Membership::is_orphaned() const {
  if (!self_.is_edge || !newest_) {
    return false;
  }
  std::size_t foreign = 0;
  for (const Node& node : newest_->nodes) {
    const Report* report = links_.report_from(node.address);
    if (report != nullptr && is_member(*newest_, node, *report)) {
      return false;
    }
    foreign +=
        report != nullptr && !report->is_applicant() && report->foundation != newest_->foundation
            ? 1
            : 0;
  }
  return 2 * foreign > newest_->nodes.size();
}

// A replica that has forgotten what it acknowledged must not return under its id (P-13). So an id
// is used only by the write that makes this node a founder, or by the process that drew it.
void Membership::add_replicas(Change& change) const {
  const Record& next = change.record;
  if (!next.state || record_.has_data) {
    return;
  }
  const bool becomes_founder = !record_.state && next.node.value() <= next.state->founders;
  change.replica = becomes_founder ? raft::ReplicaId(next.node.value()) : spare_;
  if (planted(Mutant::kReusesReplicaId)) {
    change.replica = next.state->replica_on(raft::GroupId(1), next.node);
  }
  for (std::uint32_t group = 0; group < facts_.replicas.size(); ++group) {
    // A node that skips states may find a new replica in place of one that it has yet to drop.
    const LocalReplica& present = facts_.replicas[group];
    const bool is_due = present.condition == Condition::kMissing ||
                        (next.state->is_spread() && present.id != change.replica);
    if (is_due && !next.is_replaced() &&
        next.state->replica_on(raft::GroupId(group), next.node) == change.replica) {
      change.groups.emplace_back(group);
    }
  }
}

// The former state counts too, because a damaged replica has rows but does not run.
void Membership::drop_replicas(Change& change) {
  const Record& next = change.record;
  if (!record_.state || !next.state->is_spread() || next.is_replaced()) {
    return;
  }
  for (std::uint32_t number = 0; number < facts_.replicas.size(); ++number) {
    const raft::GroupId group(number);
    const LocalReplica& present = facts_.replicas[number];
    const bool had_one = present.id != raft::ReplicaId() ||
                         record_.state->replica_on(group, next.node) != raft::ReplicaId();
    if (!had_one || next.state->replica_on(group, next.node) != raft::ReplicaId()) {
      continue;
    }
    change.dropped.push_back(group);
    // The drop of a copy that did not fit makes room, in which the same copy would begin again.
    if (facts_.lacks_space && !is_whole(present.condition)) {
      lacks_space_until_ = now_ + self_.patience;
    }
  }
  // The group may return to this node, and must not find an empty log under a used id (P-13).
  if (!change.dropped.empty() && !planted(Mutant::kKeepsSpareAfterDrop)) {
    draw_spare();
  }
}

// --- the view of all nodes -----------------------------------------------------------------------

// An edge node lists only storage nodes: the plan needs no more, and each change costs reports.
std::vector<NodeId> Membership::reached() const {
  std::vector<NodeId> nodes;
  links_.for_each_report([&](const Report& heard) {
    if (!heard.is_applicant() && !heard.is_edge) {
      nodes.push_back(heard.node);
    }
  });
  if (newest_ && !self_.is_edge) {
    for (const Node& edge : newest_->edges) {
      if (const Report* heard = links_.report_from(edge.address);
          heard != nullptr && heard->disk == edge.disk) {
        nodes.push_back(edge.id);
      }
    }
  }
  return nodes;
}

Report Membership::own_report() const {
  Report report{
      .disk = self_.disk,
      .node = record_.node,
      .foundation = record_.state ? record_.state->foundation : record_.pledge,
      .version = record_.state ? record_.state->version : 0,
      .has_remains = self_.has_remains && !record_.state,
      .has_data = record_.has_data,
      .is_stopping = facts_.is_stopping,
      .lacks_space = facts_.lacks_space,
      .zone = self_.zone,
      .reached = reached(),
      .removal = removals_.empty() ? std::nullopt : std::optional(removals_.front().first),
      .needs_level = level_request_ends_.has_value(),
      .known_level = self_.known_level,
      .promised_level = record_.has_data ? self_.store_level : record_.promised_level,
      .spare = spare_,
      .copied_bytes = facts_.copied_bytes,
      .is_edge = self_.is_edge,
      .edge_changes = record_.state ? record_.state->edge_changes : 0,
      .needs_spread = spread_request_ends_.has_value(),
      .wanted_copies = spread_request_ends_ ? static_cast<std::uint32_t>(wanted_copies_) : 0,
      .founded_at = record_.state ? record_.state->founded_at : self_.started_at,
      .forbids_founding = !self_.may_found,
      .older_cluster = older_cluster()};
  for (std::uint32_t group = 0; group < facts_.replicas.size(); ++group) {
    const LocalReplica& replica = facts_.replicas[group];
    report.replicas.push_back(replica.condition);
    if (is_whole(replica.condition) && replica.lags) {
      report.lagging.emplace_back(group);
    }
    if (is_whole(replica.condition) && !replica.is_settled) {
      report.unsettled.emplace_back(group);
    }
  }
  return report;
}

Peers Membership::peers() const {
  Peers all = links_.peers();
  all[self_.address] = {Contact::kReports, own_report()};
  return all;
}

const State* Membership::state_of_others() const {
  const State* newest = nullptr;
  links_.for_each_report([&](const Report& report) {
    if (report.state && !report.is_edge &&
        (newest == nullptr || report.version > newest->version)) {
      newest = &*report.state;
    }
  });
  return newest;
}

std::optional<Wait> Membership::wait_of_edge_applicant() const {
  const State* state = state_of_others();
  if (const auto obstacle =
          state != nullptr ? hindrance_of_edge(*state, self_.address, self_.shape) : std::nullopt) {
    return Wait{*obstacle, self_.address};
  }
  // Any storage node may be the meta leader. One that refuses says more than one that is silent.
  std::optional<Wait> wait;
  for (const auto& [address, peer] : links_.peers()) {
    const auto obstacle = obstacle_of(peer.contact);
    if (obstacle && (state == nullptr || state->find(address) != nullptr) &&
        (!wait || (wait->obstacle == Obstacle::kSilent && obstacle != Obstacle::kSilent))) {
      wait = Wait{*obstacle, address};
    }
  }
  return wait;
}

Decision Membership::decide(bool proposes) const {
  const Peers all = peers();
  if (auto wait = newest_ ? yielding_of(*newest_, all) : std::nullopt) {
    return {.wait = std::move(wait)};
  }
  if (self_.is_edge) {
    return {.wait = newest_ ? std::nullopt : wait_of_edge_applicant()};
  }
  if (!newest_) {
    const State* state = state_of_others();
    return {.wait = state != nullptr ? plan(*state, all, self_.shape, {.proposes = false}).wait
                                     : found(self_.address, all, self_.shape).wait};
  }
  Decision decision =
      plan(*newest_, all, self_.shape, {.proposes = proposes, .may_move = now_ >= moves_resume_});
  // If most nodes are strangers to this one, the wrong disk is most likely its own. But a further
  // node that meets a younger cluster has the data that the seeds have lost.
  const bool is_seed = std::ranges::count(self_.shape.seeds, self_.address) > 0;
  const auto strangers = std::ranges::count_if(newest_->nodes, [&](const Node& node) {
    const Report& report = peer_at(all, node.address).report;
    return !report.is_applicant() && !is_member(*newest_, node, report) &&
           (is_seed || report.founded_at <= newest_->founded_at);
  });
  if (decision.wait && decision.wait->obstacle == Obstacle::kOtherCluster &&
      2 * strangers > std::ssize(newest_->nodes)) {
    decision.wait->address = self_.address;
  }
  return decision;
}

}  // namespace godwit::membership
