#include "cluster/membership/plan.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

namespace {

// Returns why a member's replica does not count as a copy of its group.
std::optional<Obstacle> shortfall_of(const Report& report, raft::GroupId group) {
  if (report.replicas.at(group.value()) != Condition::kVotes) {
    return Obstacle::kIncomplete;
  }
  const bool lags = std::ranges::count(report.lagging, group) > 0;
  return lags && !planted(Mutant::kCountsLaggingCopies) ? std::optional(Obstacle::kBehind)
                                                        : std::nullopt;
}

// A Planner holds the arguments of one call of `plan`.
class Planner {
 public:
  Planner(const State& state, const Peers& peers) : state_(state), peers_(peers) {}

  [[nodiscard]] Decision decide() {
    for (const Node& node : state_.nodes) {
      if (auto next = change_for(node)) {
        ++next->version;
        return {.next = std::move(next)};
      }
    }
    return {.wait = wait_};
  }

 private:
  [[nodiscard]] const Peer& peer_at(Place place) const { return peers_.at(index_of(place)); }

  // Returns the report of a member that knows the current state, or null.
  [[nodiscard]] const Report* current_report(const Node& node) const {
    const Peer& peer = peer_at(node.place);
    const bool is_current = peer.contact == Contact::kReports &&
                            is_member(state_, node.place, peer.report) &&
                            peer.report.version == state_.version;
    return is_current ? &peer.report : nullptr;
  }

  // Returns why the process at the node's place is not that node. Returns nothing if it is, or if
  // it soon will be.
  [[nodiscard]] std::optional<Obstacle> stranger_at(const Node& node) const {
    const Report& report = peer_at(node.place).report;
    if (report.is_applicant()) {
      return is_admitted(state_, node.place, report) ? std::nullopt
                                                     : std::optional(Obstacle::kEmpty);
    }
    if (report.foundation != state_.foundation) {
      return Obstacle::kOtherCluster;
    }
    if (is_member(state_, node.place, report) || report.version > state_.version) {
      return std::nullopt;
    }
    return state_.find(report.node) == nullptr ? Obstacle::kReplacedDisk : Obstacle::kOtherCluster;
  }

  // Keeps the first reason to wait.
  void wait_for(std::optional<Obstacle> obstacle, Place place) {
    if (obstacle && !wait_) {
      wait_ = Wait{*obstacle, place};
    }
  }

  [[nodiscard]] std::optional<State> change_for(const Node& node) {
    const Peer& peer = peer_at(node.place);
    if (peer.contact != Contact::kReports) {
      return std::nullopt;
    }
    if (const Report* report = current_report(node)) {
      return node.disk != report->disk && all_report() ? with_disk(node, *report)
                                                       : renew(node, *report);
    }
    const auto stranger = stranger_at(node);
    if (stranger == Obstacle::kEmpty) {
      return admit(node, peer.report);
    }
    wait_for(stranger, node.place);
    return std::nullopt;
  }

  // Returns whether the replicas of a group on other nodes than `lost` are a majority.
  [[nodiscard]] bool can_do_without(const Node& lost, raft::GroupId group) {
    const std::vector<raft::Member>& voters = state_.placement.at(group.value()).voters();
    std::size_t voting = 0;
    std::optional<Wait> why;
    for (const raft::Member& voter : voters) {
      const Node& node = *state_.find(voter.node);
      if (node.id == lost.id) {
        continue;
      }
      const Report* report = current_report(node);
      const auto obstacle = report != nullptr ? shortfall_of(*report, group) : absence(node);
      voting += report != nullptr && !obstacle ? 1 : 0;
      // A replica may lag only because another one is absent, so that reason goes first.
      if (obstacle && (!why || why->obstacle == Obstacle::kBehind)) {
        why = Wait{*obstacle, node.place};
      }
    }
    if (voting > voters.size() / 2 || planted(Mutant::kReplacesWithoutMajority)) {
      return true;
    }
    if (why) {
      wait_for(why->obstacle, why->place);
    }
    return false;
  }

  [[nodiscard]] std::optional<Obstacle> absence(const Node& node) const {
    const auto obstacle = obstacle_of(peer_at(node.place).contact);
    return obstacle ? obstacle : stranger_at(node);
  }

  [[nodiscard]] bool is_reached(const Node& node) const {
    return std::ranges::any_of(state_.nodes, [&](const Node& other) {
      const Report* report = current_report(other);
      return report != nullptr && std::ranges::count(report->reached, node.id) > 0;
    });
  }

  // Gives the place of `lost` and all its replicas to an applicant.
  [[nodiscard]] std::optional<State> admit(const Node& lost, const Report& applicant) {
    if (is_reached(lost)) {
      wait_for(Obstacle::kStillRuns, lost.place);
      return std::nullopt;
    }
    State next = state_;
    next.last_node = NodeId(state_.last_node.value() + 1);
    const NodeId id = planted(Mutant::kReusesNodeId) ? lost.id : next.last_node;
    next.nodes.at(index_of(lost.place)) = {id, lost.place, applicant.disk};
    for (std::uint32_t group = 0; group < next.placement.size(); ++group) {
      if (!can_do_without(lost, raft::GroupId(group)) ||
          !replace(next.placement[group], lost.id, {applicant.spare, id})) {
        return std::nullopt;
      }
    }
    return next;
  }

  // Gives a member new replicas for those that it misses.
  [[nodiscard]] std::optional<State> renew(const Node& node, const Report& report) {
    std::optional<State> next;
    for (std::uint32_t number = 0; number < state_.placement.size(); ++number) {
      const raft::GroupId group(number);
      if (report.replicas.at(number) != Condition::kMissing ||
          state_.replica_on(group, node.id) == report.spare || !can_do_without(node, group)) {
        continue;
      }
      if (!next) {
        next = state_;
      }
      if (!replace(next->placement[number], node.id, {report.spare, node.id})) {
        return std::nullopt;
      }
    }
    return next;
  }

  // A change shuts out nodes of an earlier version, so one that is not needed waits for them.
  [[nodiscard]] bool all_report() const {
    return std::ranges::count(peers_, Contact::kReports, &Peer::contact) == std::ssize(peers_);
  }

  [[nodiscard]] State with_disk(const Node& node, const Report& report) const {
    State next = state_;
    next.nodes.at(index_of(node.place)).disk = report.disk;
    return next;
  }

  // Puts `member` where the replica on `node` is. Returns false if another replica has its id.
  [[nodiscard]] static bool replace(raft::Configuration& target, NodeId node,
                                    const raft::Member& member) {
    raft::Configuration::Parts parts{.voters = target.voters()};
    for (raft::Member& voter : parts.voters) {
      voter = voter.node == node ? member : voter;
    }
    const auto made = raft::Configuration::make(std::move(parts));
    target = made.value_or(target);
    return made.has_value();
  }

  const State& state_;
  const Peers& peers_;
  std::optional<Wait> wait_;
};

}  // namespace

Decision plan(const State& state, const Peers& peers) { return Planner(state, peers).decide(); }

bool is_admitted(const State& state, Place place, const Report& applicant) {
  const Node& node = state.at(place);
  // A founder begins with votes, so it needs a directory that is unused and pledged to this state.
  const bool may_be_founder =
      !applicant.has_remains && state.foundation.ballot > 0 &&
      (applicant.foundation == state.foundation || planted(Mutant::kIgnoresOwnPledge) ||
       planted(Mutant::kFoundsWithoutPledges));
  return node.disk == applicant.disk && (node.id.value() > state.founders || may_be_founder);
}

bool is_member(const State& state, Place place, const Report& report) {
  const Node& node = state.at(place);
  return !report.is_applicant() && report.foundation == state.foundation &&
         report.node == node.id && node.may_have(report.disk);
}

}  // namespace godwit::membership
