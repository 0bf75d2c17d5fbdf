#include "broker/shard_server/server/membership_driver.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "cluster/membership/removal.h"
#include "cluster/membership/spread/progress.h"
#include "cluster/membership/voters/votes.h"

namespace godwit::shard_server {

using membership::Address;
using membership::Condition;
using membership::kMetaGroup;

namespace {

constexpr Duration kChangingInterval = std::chrono::milliseconds(100);
constexpr Duration kSettledInterval = std::chrono::seconds(1);
// A plan that was made just before a node began to stop may give it votes. The node waits this long
// for such a plan, so that it can pass the votes on.
constexpr Duration kNoticeOfStop = 5 * kChangingInterval;
// A replica that is at most so many entries behind the outline of its node has caught up.
constexpr std::uint64_t kBehindOutlineMax = 1'000;

// Returns how long an obstacle has to last before an operator hears of it.
Duration patience_with(membership::Obstacle obstacle) {
  switch (obstacle) {
    case membership::Obstacle::kReplacedDisk:
    case membership::Obstacle::kOlderCluster:
      return {};  // That node ends at once, or this one stops serving.
    case membership::Obstacle::kBehind:
    case membership::Obstacle::kUnreached:
      return kOwnerLease;  // Elections follow a death, and a new node has to be dialed.
    default:
      return std::chrono::seconds(1);  // Streams reconnect when an id changes.
  }
}

bool names(const std::vector<raft::Member>& members, raft::ReplicaId replica) {
  return std::ranges::count(members, replica, &raft::Member::replica) > 0;
}

// A replica that enters by a joint configuration counts fully only in the one after that.
bool votes_in(const raft::Configuration& configuration, raft::ReplicaId replica) {
  return names(configuration.voters(), replica) &&
         (!configuration.joint() || names(configuration.outgoing(), replica));
}

std::set<Gossip::Voters> voters_in(const membership::State& state) {
  std::set<Gossip::Voters> all;
  for (const raft::Configuration& target : state.placement) {
    Gossip::Voters voters;
    std::ranges::transform(target.voters(), std::back_inserter(voters), &raft::Member::node);
    std::ranges::sort(voters);
    all.insert(std::move(voters));
  }
  return all;
}

// The log of a group may be replayed from its first entry, so the first configuration holds.
std::vector<replica::NewReplica> replicas_of(const membership::Change& change) {
  std::vector<replica::NewReplica> replicas;
  replicas.reserve(change.groups.size());
  for (const raft::GroupId group : change.groups) {
    replicas.push_back(
        {group, change.replica, membership::first_configuration(change.record.state->founders)});
  }
  return replicas;
}

// Returns how many new replicas take the place of lost ones. The others come by a move.
std::size_t renewed_by(const membership::Change& change) {
  if (change.groups.empty() || change.replica == raft::ReplicaId(change.record.node.value())) {
    return 0;
  }
  const membership::State& state = *change.record.state;
  return static_cast<std::size_t>(std::ranges::count_if(change.groups, [&](raft::GroupId group) {
    return !state.is_spread() || state.placement[group.value()].is_voter(change.replica);
  }));
}

bool lacks_replicas(const membership::State& state, const membership::Report& report) {
  return !is_complete(state, report) ||
         (planted(Mutant::kMovesMakeUnready) &&
          std::ranges::count(report.replicas, Condition::kLearns) > 0);
}

}  // namespace

void MembershipDriver::start(const membership::Self& self, membership::Record record,
                             FoundReplica& meta) {
  if (self.is_edge) {
    probe_.runs_as_edge();
  } else {
    needs_.storage.add_meta(self.shape, meta);
  }
  membership_.emplace(self, std::move(record), needs_.random);
  follow_record();
}

// --- other nodes ---------------------------------------------------------------------------------

void MembershipDriver::connected(const PeerLink& link) {
  links_[link.address] = link;
  needs_.proposer.met(link.to, link.knows_verdicts);
  if (link.has_meta_group) {
    membership_->connected(link.address, link.process);
  } else {
    membership_->disconnected(link.address, membership::Contact::kOutdated);
  }
  wake();
}

void MembershipDriver::disconnected(const Address& address, membership::Contact why) {
  if (const auto link = links_.extract(address); link && link.mapped().allows_early_election) {
    needs_.shards.driver().lost(link.mapped().to);
  }
  membership_->disconnected(address, why);
  wake();
}

void MembershipDriver::hear(const Address& from, const membership::ProcessId& process,
                            membership::Report report) {
  membership_->hear(from, process, std::move(report));
  wake();
}

void MembershipDriver::unreachable(NodeId node) {
  for (const auto& [address, link] : links_) {
    if (link.to == node) {
      membership_->lost(address);
    }
  }
}

// --- the operator --------------------------------------------------------------------------------

void MembershipDriver::ask_for(const membership::Removal& removal) {
  membership_->ask_for(removal, needs_.shards.now());
  wake();
}

void MembershipDriver::ask_for_level() {
  membership_->ask_for_level(needs_.shards.now());
  wake();
}

void MembershipDriver::ask_for_copies(std::size_t copies) {
  membership_->ask_for_copies(copies, needs_.shards.now());
  wake();
}

void MembershipDriver::promise_level(std::uint32_t level) {
  membership_->promise_level(level);
  wake();
}

void MembershipDriver::leave() {
  if (membership_ && !leaves_since_) {
    leaves_since_ = needs_.shards.now();
    is_needed_ = takes_part_;  // The next look decides.
    wake();
  }
}

// --- the turn ------------------------------------------------------------------------------------

void MembershipDriver::look(Instant now) {
  if (!membership_ || now < next_look_) {
    return;
  }
  if (const auto& state = needs_.storage.meta().state()) {
    membership_->learn(*state);
  }
  membership::LocalFacts facts{.copied_bytes = needs_.storage.incoming().received_bytes(),
                               .is_stopping = leaves_since_.has_value(),
                               .lacks_space = needs_.peers.load().lacks_space};
  const membership::Self& self = membership_->self();
  for (std::uint32_t group = 0; !self.is_edge && group < self.shape.groups; ++group) {
    const auto& replica = facts.replicas.emplace_back(local_replica(raft::GroupId(group)));
    was_cast_out_ |= replica.id != raft::ReplicaId() && replica.condition == Condition::kMissing;
  }
  membership_->see(std::move(facts), now);
  tell_acquaintances(false);
  if (auto change = membership_->take_change()) {
    write(*std::move(change));
  }

  const raft::Raft* meta = needs_.shards.driver().find(kMetaGroup);
  // The leader proposes only when it has applied its whole log. So if the entry is ever committed,
  // it follows the very state from which it was planned, and no two committed states have one
  // version.
  const bool proposes =
      takes_part_ && meta != nullptr && meta->leader() != nullptr &&
      (meta->log().applied() == meta->log().last().index || planted(Mutant::kPlansOnOldState));
  const membership::Decision decision = membership_->decide(proposes);
  if (decision.next && proposes) {
    propose(*decision.next);
  }
  const bool is_reconciling = takes_part_ && reconcile();
  for (auto& [address, report] : membership_->take_reports(now)) {
    needs_.peers.output().reports.push_back({links_.at(address).to, std::move(report)});
  }

  note(membership_->peers());
  note(decision.wait, now);
  needs_.leases.held().abstain(wait_ && wait_->obstacle == membership::Obstacle::kOlderCluster,
                               now);
  is_changing_ = is_reconciling || decision.next || decision.wait || !takes_part_ || is_needed_ ||
                 has_moves_ || is_incomplete(membership_->record().node);
  next_look_ = now + (is_changing_ ? kChangingInterval : kSettledInterval);
}

// Heartbeats cause turns often enough for a node that is settled.
Instant MembershipDriver::next_deadline() const {
  return membership_ && (is_changing_ || next_look_ == Instant::min()) ? next_look_ : kNever;
}

membership::LocalReplica MembershipDriver::local_replica(raft::GroupId group) const {
  const replica::Group* running = needs_.shards.driver().find_group(group);
  if (running == nullptr || running->replica == kNoReplica) {
    return {};
  }
  if (running->raft.hard_state().amnesiac) {
    return {running->replica, Condition::kMissing};
  }
  const raft::Configuration& applied = running->applied_configuration();
  const bool votes = votes_in(applied, running->replica) || planted(Mutant::kReadyBeforeVoting);
  if (votes || applied.is_member(running->replica)) {
    const auto& state = membership_->record().state;
    const auto is_placed = [&](const raft::Configuration& one) {
      return state && !one.joint() && one.voters() == state->placement[group.value()].voters();
    };
    // A change for an earlier placement is in force as soon as it is in the log, and needs its
    // voters even if the placement has gone back to the applied ones.
    const bool is_settled = is_placed(applied) && is_placed(running->raft.configuration());
    const bool is_down =
        group != kMetaGroup &&
        std::as_const(needs_.shards).known().at(shard_of(group)).client().is_down();
    return {running->replica, votes ? Condition::kVotes : Condition::kFollows, lags(*running),
            is_settled, is_down};
  }
  return {running->replica,
          needs_.storage.incoming().is_arriving(group) ? Condition::kReceives : Condition::kLearns};
}

bool MembershipDriver::lags(const replica::Group& group) const {
  if (group.id == kMetaGroup) {
    return false;  // The meta group cannot commit a change without the replicas that are left.
  }
  // The lease speaks of what the fronts follow, which beside a learner may be an outline.
  const KnownShard& known = std::as_const(needs_.shards).known().at(shard_of(group.id));
  return !needs_.leases.has_caught_up(known.id(), needs_.shards.now()) ||
         (known.follows_outline() &&
          group.applied().value() + kBehindOutlineMax < known.applied().value());
}

// --- this node's record and replicas -------------------------------------------------------------

void MembershipDriver::write(membership::Change change) {
  replica::Creation creation{.replicas = replicas_of(change), .dropped = change.dropped};
  put_record(change.record, creation.beside);
  if (change.record.state && change.record.state->is_spread()) {
    needs_.storage.spread(needs_.router.to_fronts());
  }
  for (const auto* groups : {&change.groups, &change.dropped}) {
    for (const raft::GroupId group : *groups) {
      needs_.storage.give_up(group, creation.beside, needs_.router.to_fronts());
    }
  }
  needs_.shards.queue().create(std::move(creation));
  writing_ = std::move(change);
}

void MembershipDriver::written() {
  const membership::Change change = std::exchange(writing_, std::nullopt).value();
  membership_->written();
  follow_record();
  for (const replica::NewReplica& created : replicas_of(change)) {
    needs_.storage.begin(created);
  }
  probe_.replicas_made(renewed_by(change));
  probe_.replicas_dropped(change.dropped.size());
  tell_acquaintances(true);
  wake();
}

void MembershipDriver::follow_record() {
  const membership::Record& record = membership_->record();
  probe_.has(record);
  takes_part_ = record.state && !record.is_replaced();
  if (!takes_part_) {
    return;
  }
  needs_.shards.raise_level(record.state->level());  // The mark was made before the record.
  Answers& answers = needs_.router.to_fronts();
  if (record.state->is_spread()) {
    needs_.storage.spread(answers);
    has_moves_ = replicas_to_move(*record.state) > 0;
  }
  if (needs_.shards.identity().node != record.node) {
    needs_.shards.name(record.node);
    needs_.peers.name(record.node);
    answers.tell_every(needs_.shards.identity().thread_count, records::NodeNamed{record.node});
  }
  for (const NodeId partner : needs_.peers.sessions().partners()) {
    if (record.state->find_member(partner) == nullptr) {
      needs_.peers.remove(partner, answers);
      needs_.leases.forget(partner);
    }
  }
  for (const membership::Node& node : record.state->members()) {
    needs_.peers.add(node.id);
  }
  needs_.peers.set_voters(voters_in(*record.state));
  needs_.proposer.partners_changed();
  homes_ = membership::place_leaders(*record.state);
}

void MembershipDriver::tell_acquaintances(bool has_new_record) {
  std::vector<Address> addresses = membership_->addresses();
  if (has_new_record || addresses != dialed_) {
    dialed_ = addresses;
    needs_.peers.output().acquaintances = {membership_->record(), std::move(addresses)};
  }
}

// --- the groups that are led here ----------------------------------------------------------------

void MembershipDriver::propose(const membership::State& next) {
  // After a refusal, the next look plans again.
  static_cast<void>(needs_.shards.driver().propose(
      kMetaGroup, std::array{raft::make_payload(membership::encode(next))}));
}

bool MembershipDriver::reconcile() {
  bool differs = false;
  const std::vector<raft::Configuration>& placement = membership_->record().state->placement;
  for (std::uint32_t number = 0; number < placement.size(); ++number) {
    const raft::GroupId group(number);
    const raft::Raft* core = needs_.shards.driver().find(group);
    if (core == nullptr || core->leader() == nullptr ||
        core->configuration() == placement[number]) {
      continue;
    }
    differs = true;
    const membership::LedGroup led_here = led(group);
    // The core refuses while an earlier change is not committed, or while it hands over.
    if (const auto next = membership::next_configuration(led_here)) {
      const bool changes_voters = next->voters() != led_here.current.voters();
      if (needs_.shards.driver().change_configuration(group, *next) && changes_voters) {
        probe_.voters_changed();
      }
    } else if (const auto leader = membership::next_leader(led_here);
               leader && group == kMetaGroup) {
      // The LeaderBalancer does this for the shards.
      static_cast<void>(needs_.shards.driver().transfer_leadership(group, *leader));
    }
  }
  return differs;
}

membership::LedGroup MembershipDriver::led(raft::GroupId group) const {
  const replica::Group& running = *needs_.shards.driver().find_group(group);
  const raft::Raft& core = running.raft;
  // The replica has everything up to the latest configuration, and is not far behind the rest.
  const auto has_caught_up = [&core](raft::ReplicaId replica) {
    return keeps_up(core, replica, core.configuration_index());
  };
  return {core.configuration(), membership_->record().state->placement.at(group.value()),
          running.replica, has_caught_up};
}

void MembershipDriver::cannot_send(raft::GroupId group) {
  const raft::Raft* core = needs_.shards.driver().find(group);
  if (core == nullptr) {
    return;
  }
  const std::vector<raft::Member>& voters = core->configuration().voters();
  const auto other = std::ranges::find_if(
      voters, [&](const raft::Member& voter) { return keeps_up(*core, voter.replica); });
  if (other != voters.end()) {
    // If this fails, so does the next snapshot.
    static_cast<void>(needs_.shards.driver().transfer_leadership(group, other->replica));
  }
}

// --- what others ask -----------------------------------------------------------------------------

void MembershipDriver::note(const membership::Peers& peers) {
  const membership::Report& own = peers.at(membership_->self().address).report;
  probe_.has(own.replicas);
  incomplete_.clear();
  is_needed_ = false;
  if (!takes_part_) {
    return;
  }
  const membership::State& state = *membership_->record().state;
  for (const membership::Node& node : state.nodes) {
    const membership::Report* report = report_of(state, peers, node);
    if (report != nullptr && lacks_replicas(state, *report)) {
      incomplete_.push_back(node.id);
    }
  }
  probe_.tolerates(failures_tolerated(state, peers));
  formers_.look(membership_->record(), peers, needs_.shards.now());
  if (own.is_edge) {
    return;
  }
  membership_->store_known_removals(formers_.known_removals());
  const membership::Node& self = *state.find(own.node);
  has_retired_ = may_stop_for_good(state, peers, self);
  if (leaves_since_ && needs_.peers.reaches_majority()) {
    const bool may_get_votes = !state.is_spread() && state.nodes.size() > membership::kVoters &&
                               needs_.shards.now() < *leaves_since_ + kNoticeOfStop;
    is_needed_ = may_get_votes || membership::is_needed(state, peers, self);
  }
}

void MembershipDriver::note(const std::optional<membership::Wait>& wait, Instant now) {
  if (std::exchange(wait_, wait) != wait) {
    waits_since_ = now;
  }
  const bool counts = wait && now >= waits_since_ + patience_with(wait->obstacle);
  lasting_wait_ = counts ? wait : std::nullopt;
  probe_.waits(lasting_wait_);
}

bool MembershipDriver::is_former(NodeId node) const {
  return membership_ && membership_->record().state && membership_->record().state->is_former(node);
}

bool MembershipDriver::should_witness(NodeId node) const {
  if (!membership_ || !membership_->record().state) {
    return false;
  }
  const membership::State& state = *membership_->record().state;
  return state.is_spread() && state.nodes.size() > membership::kMostVoters
             ? membership::votes_on(state.placement[kMetaGroup.value()], node)
             : !is_edge(node);
}

bool MembershipDriver::is_incomplete(NodeId node) const {
  return std::ranges::count(incomplete_, node) > 0;
}

}  // namespace godwit::shard_server
