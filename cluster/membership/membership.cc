#include "cluster/membership/membership.h"

#include <algorithm>

#include "base/check.h"
#include "cluster/membership/founding.h"
#include "cluster/membership/mutant.h"

namespace godwit::membership {

Membership::Membership(const Self& self, Record record, Random& random)
    : self_(self),
      random_(random),
      record_(std::move(record)),
      newest_(record_.state),
      links_(self.shape.places),
      replicas_(self.shape.groups) {
  draw_spare();
}

// The id has 62 random bits, and is far above those of the founders.
void Membership::draw_spare() {
  spare_ = raft::ReplicaId(random_.next_u64() >> 2U | std::uint64_t{1} << 62U);
}

// --- input ---------------------------------------------------------------------------------------

void Membership::connected(Place place, const ProcessId& process) {
  Link& link = links_.at(index_of(place));
  link.contact = Contact::kReports;
  link.process = process;
  link.told.reset();
  learn_from(place);
}

void Membership::disconnected(Place place, Contact why) {
  links_.at(index_of(place)).contact = why;
}

void Membership::hear(Place from, const ProcessId& process, Report report) {
  Link& link = links_.at(index_of(from));
  const bool is_late = link.heard && link.reporter == process && link.heard->number > report.number;
  if (is_late || (link.report() != nullptr && link.process != process)) {
    return;
  }
  link.reporter = process;
  link.heard = std::move(report);
  learn_from(from);
}

void Membership::learn_from(Place place) {
  const Report* report = links_.at(index_of(place)).report();
  if (report == nullptr || !report->state || !newest_) {
    return;
  }
  const State& state = *report->state;
  // All clusters from before the meta group have the same foundation, and differ in their disks.
  const bool is_ours = state.foundation == newest_->foundation &&
                       (state.foundation.ballot > 0 || state.at(self_.place).disk == self_.disk ||
                        is_member(*newest_, place, *report));
  if (is_ours || planted(Mutant::kTrustsForeignState)) {
    learn(state);
  }
}

void Membership::learn(const State& state) {
  if (newest_ && state.version > newest_->version) {
    newest_ = state;
  }
}

void Membership::see(std::vector<LocalReplica> replicas, std::uint64_t copied_bytes) {
  replicas_ = std::move(replicas);
  copied_bytes_ = copied_bytes;
  for (std::uint32_t group = 0; group < replicas_.size(); ++group) {
    LocalReplica& replica = replicas_[group];
    // The placement names another replica if this one comes from an old copy of the store.
    if (!record_.state ||
        record_.state->replica_on(raft::GroupId(group), record_.node) != replica.id) {
      replica.condition = Condition::kMissing;
    }
    if (replica.id == spare_ && replica.condition == Condition::kMissing) {
      draw_spare();
    }
  }
}

void Membership::written() {
  CHECK(writing_);
  record_ = *std::exchange(writing_, std::nullopt);
}

// --- changes of the disk -------------------------------------------------------------------------

std::optional<Change> Membership::take_change() {
  if (writing_) {
    return std::nullopt;
  }
  Change change{.record = newest_ ? Record{record_.pledge, record_.node, newest_}
                                  : apply_for_membership()};
  add_replicas(change);
  if (change.record == record_ && change.groups.empty()) {
    return std::nullopt;
  }
  writing_ = change.record;
  newest_ = change.record.state;
  return change;
}

Record Membership::apply_for_membership() const {
  const Peers all = peers();
  if (const State* state = state_of_others()) {
    return is_admitted(*state, self_.place, all[index_of(self_.place)].report)
               ? Record{record_.pledge, state->at(self_.place).id, *state}
               : record_;
  }
  // A member shows its state when it has heard that this node has none.
  const auto is_founded = [](const Peer& peer) { return !peer.report.is_applicant(); };
  if (std::ranges::any_of(all, is_founded)) {
    return record_;
  }
  FoundingStep step = found(self_.place, all, self_.shape.groups);
  const NodeId node = step.founded ? step.founded->at(self_.place).id : NodeId();
  return {step.pledge.value_or(record_.pledge), node, std::move(step.founded)};
}

// A replica that has forgotten what it acknowledged must not return under its id (P-13). So an id
// is used only by the write that makes this node a founder, or by the process that drew it.
void Membership::add_replicas(Change& change) const {
  const Record& next = change.record;
  if (!next.state) {
    return;
  }
  const bool becomes_founder = !record_.state && next.node.value() <= next.state->founders;
  change.replica = becomes_founder ? raft::ReplicaId(next.node.value()) : spare_;
  if (planted(Mutant::kReusesReplicaId)) {
    change.replica = next.state->replica_on(raft::GroupId(1), next.node);
  }
  for (std::uint32_t group = 0; group < replicas_.size(); ++group) {
    if (replicas_[group].condition == Condition::kMissing && !next.is_replaced() &&
        next.state->replica_on(raft::GroupId(group), next.node) == change.replica) {
      change.groups.emplace_back(group);
    }
  }
}

// --- reports -------------------------------------------------------------------------------------

Report Membership::own_report() const {
  Report report{.disk = self_.disk,
                .node = record_.node,
                .foundation = record_.state ? record_.state->foundation : record_.pledge,
                .version = record_.state ? record_.state->version : 0,
                .has_remains = self_.has_remains && !record_.state,
                .spare = spare_,
                .copied_bytes = copied_bytes_};
  for (const Link& link : links_) {
    if (const Report* heard = link.report(); heard != nullptr && !heard->is_applicant()) {
      report.reached.push_back(heard->node);
    }
  }
  for (std::uint32_t group = 0; group < replicas_.size(); ++group) {
    report.replicas.push_back(replicas_[group].condition);
    if (replicas_[group].lags) {
      report.lagging.emplace_back(group);
    }
  }
  return report;
}

std::vector<std::pair<Place, Report>> Membership::take_reports(Instant now) {
  std::vector<std::pair<Place, Report>> reports;
  const Report own = own_report();
  for (std::size_t index = 0; index < links_.size(); ++index) {
    Link& link = links_[index];
    if (link.contact != Contact::kReports) {
      continue;
    }
    Report report = own;
    const Report* heard = link.report();
    if (heard != nullptr && record_.state && heard->version < own.version) {
      report.state = record_.state;
    }
    if (link.told != report || now >= link.repeat_at) {
      link.told = report;
      link.repeat_at = now + kRepeatInterval;
      report.number = ++reports_;
      reports.emplace_back(place_at(index), std::move(report));
    }
  }
  return reports;
}

// --- the view of all places ----------------------------------------------------------------------

Peers Membership::peers() const {
  Peers all(links_.size());
  for (std::size_t index = 0; index < links_.size(); ++index) {
    if (const Report* report = links_[index].report()) {
      all[index] = {Contact::kReports, *report};
    } else if (links_[index].contact != Contact::kReports) {
      all[index].contact = links_[index].contact;
    }
  }
  all[index_of(self_.place)] = {Contact::kReports, own_report()};
  return all;
}

const State* Membership::state_of_others() const {
  const State* newest = nullptr;
  for (const Link& link : links_) {
    const Report* report = link.report();
    if (report != nullptr && report->state &&
        (newest == nullptr || report->version > newest->version)) {
      newest = &*report->state;
    }
  }
  return newest;
}

Decision Membership::decide() const {
  if (newest_) {
    const Peers all = peers();
    Decision decision = plan(*newest_, all);
    // If most nodes are strangers to this one, the wrong disk is most likely its own.
    const auto strangers = std::ranges::count_if(newest_->nodes, [&](const Node& node) {
      const Report& report = all[index_of(node.place)].report;
      return !report.is_applicant() && !is_member(*newest_, node.place, report);
    });
    if (decision.wait && decision.wait->obstacle == Obstacle::kOtherCluster &&
        2 * strangers > std::ssize(all)) {
      decision.wait->place = self_.place;
    }
    return decision;
  }
  const State* state = state_of_others();
  return {.wait = state != nullptr ? plan(*state, peers()).wait
                                   : found(self_.place, peers(), self_.shape.groups).wait};
}

}  // namespace godwit::membership
