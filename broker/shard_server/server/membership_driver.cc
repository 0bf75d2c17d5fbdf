#include "broker/shard_server/server/membership_driver.h"

#include <algorithm>
#include <array>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "cluster/membership/next_configuration.h"

namespace godwit::shard_server {

using membership::Condition;
using membership::kMetaGroup;
using membership::Place;

namespace {

constexpr Duration kChangingInterval = std::chrono::milliseconds(100);
constexpr Duration kSettledInterval = std::chrono::seconds(1);

// Returns how long an obstacle has to last before an operator hears of it.
Duration patience_with(membership::Obstacle obstacle) {
  switch (obstacle) {
    case membership::Obstacle::kReplacedDisk:
      return {};  // That node ends at once.
    case membership::Obstacle::kBehind:
      return kOwnerLease;  // Replicas lag during the elections that follow a death.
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

}  // namespace

void MembershipDriver::start(const membership::Self& self, membership::Record record,
                             FoundReplica& meta) {
  needs_.storage.add_meta(self.shape, meta);
  membership_.emplace(self, std::move(record), needs_.random);
  links_.resize(self.shape.places);
  follow_record();
}

// --- other nodes ---------------------------------------------------------------------------------

void MembershipDriver::connected(const PeerLink& link) {
  links_.at(index_of(link.place)) = link.to;
  needs_.proposer.met(link.to, link.knows_verdicts);
  if (link.has_meta_group) {
    membership_->connected(link.place, link.process);
  } else {
    membership_->disconnected(link.place, membership::Contact::kOutdated);
  }
  wake();
}

void MembershipDriver::disconnected(Place place, membership::Contact why) {
  membership_->disconnected(place, why);
  wake();
}

void MembershipDriver::hear(Place from, const membership::ProcessId& process,
                            membership::Report report) {
  membership_->hear(from, process, std::move(report));
  wake();
}

void MembershipDriver::unreachable(NodeId node) {
  if (const auto link = std::ranges::find(links_, node); link != links_.end()) {
    membership_->lost(membership::place_at(static_cast<std::size_t>(link - links_.begin())));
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
  std::vector<membership::LocalReplica> replicas;
  for (std::uint32_t group = 0; group < membership_->self().shape.groups; ++group) {
    replicas.push_back(local_replica(raft::GroupId(group)));
  }
  membership_->see(std::move(replicas), needs_.storage.incoming().received_bytes());
  if (auto change = membership_->take_change()) {
    write(*std::move(change));
  }

  const membership::Decision decision = membership_->decide();
  if (decision.next && takes_part_) {
    propose(*decision.next);
  }
  const bool is_reconciling = takes_part_ && reconcile();
  for (auto& [place, report] : membership_->take_reports(now)) {
    needs_.peers.output().reports.push_back({links_.at(index_of(place)), std::move(report)});
  }

  note(membership_->peers());
  note(decision.wait, now);
  is_changing_ = is_reconciling || decision.next || decision.wait || !takes_part_ ||
                 is_incomplete(membership_->record().node);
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
  if (votes_in(running->applied_configuration(), running->replica) ||
      planted(Mutant::kReadyBeforeVoting)) {
    // The meta group cannot commit a change without the replicas that are left.
    const bool lags =
        group != kMetaGroup && !needs_.leases.has_caught_up(shard_of(group), needs_.shards.now());
    return {running->replica, Condition::kVotes, lags};
  }
  return {running->replica,
          needs_.storage.incoming().is_arriving(group) ? Condition::kReceives : Condition::kLearns};
}

// --- this node's record and replicas -------------------------------------------------------------

void MembershipDriver::write(membership::Change change) {
  replica::Creation creation;
  put_record(change.record, creation.beside);
  for (const raft::GroupId group : change.groups) {
    // The log of the group may be replayed from its first entry, so the first configuration holds.
    creation.replicas.push_back(
        {group, change.replica, membership::first_configuration(change.record.state->founders)});
    needs_.storage.give_up(group, creation.beside, needs_.router.to_fronts());
  }
  needs_.shards.queue().create(std::move(creation));
  writing_ = std::move(change);
}

void MembershipDriver::written() {
  const membership::Change change = std::exchange(writing_, std::nullopt).value();
  membership_->written();
  follow_record();
  for (const raft::GroupId group : change.groups) {
    needs_.storage.begin(
        {group, change.replica, membership::first_configuration(change.record.state->founders)});
  }
  if (change.replica != raft::ReplicaId(change.record.node.value())) {
    probe_.replicas_made(change.groups.size());
  }
  needs_.peers.output().record = change.record;
  wake();
}

void MembershipDriver::follow_record() {
  const membership::Record& record = membership_->record();
  probe_.has(record);
  takes_part_ = record.state && !record.is_replaced();
  if (!takes_part_) {
    return;
  }
  Answers& answers = needs_.router.to_fronts();
  if (needs_.shards.identity().node != record.node) {
    needs_.shards.name(record.node);
    needs_.peers.name(record.node);
    answers.tell_every(needs_.shards.identity().thread_count, records::NodeNamed{record.node});
  }
  for (const NodeId partner : needs_.peers.sessions().partners()) {
    if (record.state->find(partner) == nullptr) {
      needs_.peers.remove(partner, answers);
      needs_.leases.forget(partner);
    }
  }
  for (const membership::Node& node : record.state->nodes) {
    needs_.peers.add(node.id);
  }
  needs_.proposer.partners_changed();
}

// --- the groups that are led here ----------------------------------------------------------------

// The leader has applied its whole log. So if this entry is ever committed, it follows the very
// state from which it was planned, and no two committed states have the same version.
void MembershipDriver::propose(const membership::State& next) {
  const raft::Raft* core = needs_.shards.driver().find(kMetaGroup);
  if (core != nullptr && core->leader() != nullptr &&
      (core->log().applied() == core->log().last().index || planted(Mutant::kPlansOnOldState))) {
    // After a refusal, the next look plans again.
    static_cast<void>(needs_.shards.driver().propose(
        kMetaGroup, std::array{raft::make_payload(membership::encode(next))}));
  }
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
    // The learner has everything up to the entry that added it, and is not far behind the rest.
    const auto has_caught_up = [&](raft::ReplicaId learner) {
      return keeps_up(*core, learner, core->configuration_index());
    };
    if (const auto next = membership::next_configuration(core->configuration(), placement[number],
                                                         has_caught_up)) {
      // The core refuses while an earlier change is not committed.
      static_cast<void>(needs_.shards.driver().change_configuration(group, *next));
    }
  }
  return differs;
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
  incomplete_.clear();
  const std::optional<membership::State>& state = membership_->record().state;
  for (std::size_t index = 0; state && index < peers.size(); ++index) {
    const membership::Report& report = peers[index].report;
    const auto votes = [](Condition condition) { return condition == Condition::kVotes; };
    if (is_member(*state, membership::place_at(index), report) &&
        !std::ranges::all_of(report.replicas, votes)) {
      incomplete_.push_back(report.node);
    }
  }
  probe_.has(peers.at(index_of(membership_->self().place)).report.replicas);
}

void MembershipDriver::note(const std::optional<membership::Wait>& wait, Instant now) {
  if (std::exchange(wait_, wait) != wait) {
    waits_since_ = now;
  }
  const bool counts = wait && now >= waits_since_ + patience_with(wait->obstacle);
  lasting_wait_ = counts ? wait : std::nullopt;
  probe_.waits(lasting_wait_);
}

bool MembershipDriver::is_incomplete(NodeId node) const {
  return std::ranges::count(incomplete_, node) > 0;
}

}  // namespace godwit::shard_server
