#include "cluster/membership/plan.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/contacts/rise.h"
#include "cluster/membership/mutant.h"
#include "cluster/membership/removal.h"
#include "cluster/membership/spread/copies.h"
#include "cluster/membership/spread/moves.h"
#include "cluster/membership/spread/roster.h"
#include "cluster/membership/voters/votes.h"

namespace godwit::membership {

namespace {

// Returns why a member's replica does not count as a copy of its group.
std::optional<Obstacle> shortfall_of(const Report& report, raft::GroupId group) {
  const Condition condition = report.replicas.at(group.value());
  if (condition != Condition::kVotes) {
    return is_whole(condition) ? Obstacle::kBehind : Obstacle::kIncomplete;
  }
  const bool lags = std::ranges::count(report.lagging, group) > 0;
  return lags && !planted(Mutant::kCountsLaggingCopies) ? std::optional(Obstacle::kBehind)
                                                        : std::nullopt;
}

// Takes the replica on `node` out of a target, and puts `member` in its role. `member` becomes a
// learner if the node has no replica. Returns false if another replica has its id.
bool replace(raft::Configuration& target, NodeId node, std::optional<raft::Member> member) {
  raft::Configuration::Parts parts{.voters = target.voters(), .learners = target.learners()};
  const auto is_there = [&](const raft::Member& one) { return one.node == node; };
  const bool votes = std::erase_if(parts.voters, is_there) > 0;
  std::erase_if(parts.learners, is_there);
  if (member) {
    (votes ? parts.voters : parts.learners).push_back(*member);
  }
  const auto made = raft::Configuration::make(std::move(parts));
  target = made.value_or(target);
  return made.has_value();
}

// A Planner holds the arguments of one call of `plan`.
class Planner {
 public:
  Planner(const State& state, const Peers& peers, const Shape& shape, Occasion occasion)
      : state_(state), peers_(peers), shape_(shape), occasion_(occasion) {}

  [[nodiscard]] Decision decide() {
    for (const auto step : {&Planner::move_votes, &Planner::mend_members, &Planner::advance_removal,
                            &Planner::add_nodes, &Planner::move_replicas, &Planner::keep_promises,
                            &Planner::raise_level}) {
      if (auto next = (this->*step)()) {
        ++next->version;
        if (const Node* outdated = next->level() > state_.level() ? shut_out_by(*next) : nullptr) {
          return {.wait = Wait{Obstacle::kOutdated, outdated->address}};
        }
        return {std::move(next), step == &Planner::move_replicas ? wait_ : std::nullopt};
      }
    }
    std::optional<State> next = change_edges(state_, peers_, shape_, wait_);
    return {std::move(next), wait_};
  }

 private:
  [[nodiscard]] const Report* current_report(const Node& node) const {
    return current_report_of(state_, peers_, node);
  }

  // Returns a node that is to stay, and whose version does not know the level of `next`.
  [[nodiscard]] const Node* shut_out_by(const State& next) const {
    const auto found = std::ranges::find_if(next.nodes, [&](const Node& node) {
      return !node.is_retiring && peer_at(peers_, node.address).contact == Contact::kOutdated;
    });
    return found != next.nodes.end() ? &*found : nullptr;
  }

  [[nodiscard]] std::optional<State> keep_promises() {
    const auto [lowest, highest] = promises_of(state_, peers_);
    const std::uint32_t level = std::max(state_.level(), kChangesLevel);
    if (lowest > level && !hindrance_of_rising(state_, peers_, lowest)) {
      State next = state_;
      next.store_level(lowest);
      return next;
    }
    if (const auto wait =
            highest > level ? hindrance_of_rising(state_, peers_, highest) : std::nullopt) {
      wait_for(wait->obstacle, wait->address);
    }
    return std::nullopt;
  }

  // Every version after the first has the higher level, so the state stays as it is.
  [[nodiscard]] std::optional<State> raise_level() {
    const auto asks = [&](const Node& node) {
      const Report* report = report_of(state_, peers_, node);
      return report != nullptr && report->needs_level;
    };
    return state_.level() == kFirstLevel && std::ranges::any_of(state_.nodes, asks)
               ? std::optional(state_)
               : std::nullopt;
  }

  // Keeps the first reason to wait.
  void wait_for(std::optional<Obstacle> obstacle, const Address& address) {
    if (obstacle && !wait_) {
      wait_ = Wait{*obstacle, address};
    }
  }

  // Returns why the process at an address is not `node`, which is null if no member has the
  // address. Returns nothing if it is that node, or if it soon will be a member.
  [[nodiscard]] std::optional<Obstacle> stranger(const Node* node, const Report& report) const {
    if (report.is_edge) {
      return Obstacle::kStorageAddress;
    }
    if (report.is_applicant()) {
      if (!report.knows(state_.level())) {
        return Obstacle::kOutdated;
      }
      if (node != nullptr && is_admitted(state_, *node, report)) {
        return std::nullopt;
      }
      return report.has_data ? Obstacle::kHasData : Obstacle::kEmpty;
    }
    if (report.foundation != state_.foundation) {
      return Obstacle::kOtherCluster;
    }
    if ((node != nullptr && is_member(state_, *node, report)) || report.version > state_.version) {
      return std::nullopt;
    }
    return state_.find(report.node) == nullptr ? Obstacle::kReplacedDisk : Obstacle::kOtherCluster;
  }

  [[nodiscard]] std::optional<Obstacle> absence(const Node& node) const {
    const Peer& peer = peer_at(peers_, node.address);
    const auto obstacle = obstacle_of(peer.contact);
    return obstacle ? obstacle : stranger(&node, peer.report);
  }

  // --- votes -----------------------------------------------------------------------------------

  [[nodiscard]] std::optional<State> move_votes() {
    // Nothing can move in a cluster of three that has all its votes, which is the usual one.
    const auto has_learners = [](const auto& target) { return !target.learners().empty(); };
    if (state_.is_spread() || (std::ranges::none_of(state_.placement, has_learners) &&
                               std::ranges::none_of(state_.nodes, &Node::is_retiring))) {
      return std::nullopt;
    }
    State next = state_;
    next.placement = place_votes(state_, peers_);
    return next != state_ ? std::optional(std::move(next)) : std::nullopt;
  }

  // --- members that have lost replicas -----------------------------------------------------------

  [[nodiscard]] std::optional<State> mend_members() {
    for (const Node& node : state_.nodes) {
      if (auto next = mend(node)) {
        return next;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<State> mend(const Node& node) {
    const Peer& peer = peer_at(peers_, node.address);
    if (peer.contact != Contact::kReports) {
      return std::nullopt;
    }
    if (const Report* report = current_report(node)) {
      return node.disk != report->disk && all_report() ? with_disk(node, *report)
                                                       : renew(node, *report);
    }
    const auto obstacle = stranger(&node, peer.report);
    if (obstacle == Obstacle::kEmpty) {
      return admit(node, peer.report);
    }
    wait_for(obstacle, node.address);
    return std::nullopt;
  }

  // Returns whether the voters of a group on other nodes than `lost` are a majority.
  [[nodiscard]] bool can_do_without(const Node& lost, raft::GroupId group) {
    const std::vector<raft::Member>& voters = state_.placement.at(group.value()).voters();
    std::size_t voting = 0;
    std::optional<Wait> why;
    for (const raft::Member& voter : voters) {
      const Node& node = *state_.find(voter.node);
      if (node.id == lost.id) {
        why = voters.size() == 1 ? Wait{Obstacle::kOnlyVote, node.address} : why;
        continue;
      }
      const Report* report = current_report(node);
      const auto obstacle = report != nullptr ? shortfall_of(*report, group) : absence(node);
      voting += report != nullptr && !obstacle ? 1 : 0;
      // A replica may lag only because another one is absent, so that reason goes first.
      if (obstacle && (!why || why->obstacle == Obstacle::kBehind)) {
        why = Wait{*obstacle, node.address};
      }
    }
    if (voting > voters.size() / 2 || planted(Mutant::kReplacesWithoutMajority)) {
      return true;
    }
    if (why) {
      wait_for(why->obstacle, why->address);
    }
    return false;
  }

  // Gives the place of `lost` and all its replicas to an applicant. A removal ends with that.
  [[nodiscard]] std::optional<State> admit(const Node& lost, const Report& applicant) {
    if (is_reached(state_, peers_, lost)) {
      wait_for(Obstacle::kStillRuns, lost.address);
      return std::nullopt;
    }
    State next = state_;
    next.last_node = NodeId(state_.last_node.value() + 1);
    const NodeId id = planted(Mutant::kReusesNodeId) ? lost.id : next.last_node;
    std::ranges::replace(next.nodes, lost,
                         Node{id, lost.place, applicant.disk, lost.address, false, lost.zone});
    std::ranges::replace(next.ring, lost.id, id);
    for (Goal& goal : next.goals) {
      std::ranges::replace(goal, lost.id, id);
    }
    for (std::uint32_t group = 0; group < next.placement.size(); ++group) {
      if (state_.replica_on(raft::GroupId(group), lost.id) == raft::ReplicaId()) {
        continue;
      }
      if (!can_do_without(lost, raft::GroupId(group)) ||
          !replace(next.placement[group], lost.id, raft::Member{applicant.spare, id})) {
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
          state_.replica_on(group, node.id) == raft::ReplicaId() ||
          state_.replica_on(group, node.id) == report.spare || !can_do_without(node, group)) {
        continue;
      }
      if (!next) {
        next = state_;
      }
      if (!replace(next->placement[number], node.id, raft::Member{report.spare, node.id})) {
        return std::nullopt;
      }
    }
    return next;
  }

  // A change shuts out nodes of an earlier version, so one that is not needed waits for them.
  [[nodiscard]] bool all_report() const {
    return std::ranges::all_of(state_.nodes, [&](const Node& node) {
      return peer_at(peers_, node.address).contact == Contact::kReports;
    });
  }

  [[nodiscard]] State with_disk(const Node& node, const Report& report) const {
    State next = state_;
    std::ranges::find(next.nodes, node)->disk = report.disk;
    return next;
  }

  // --- nodes that go -----------------------------------------------------------------------------

  [[nodiscard]] std::optional<State> advance_removal() {
    for (const Node& node : state_.nodes) {
      if (node.is_retiring && (!state_.is_spread() || may_drop(state_, peers_, node))) {
        return drop(node);
      }
    }
    for (const Node& asker : state_.members()) {
      const Report* report = report_of(state_, peers_, asker);
      if (report != nullptr && report->removal && !judge(*report->removal, state_, peers_) &&
          !state_.find(report->removal->node)->is_retiring) {
        State next = state_;
        std::ranges::find(next.nodes, report->removal->node, &Node::id)->is_retiring = true;
        return state_.is_spread() ? with_ring(std::move(next)) : next;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<State> drop(const Node& node) {
    if (!may_drop(state_, peers_, node)) {
      for (const Node& other : state_.nodes) {
        wait_for(other.id != node.id ? unfitness(other) : std::nullopt, other.address);
      }
      return std::nullopt;
    }
    State next = state_;
    std::erase(next.nodes, node);
    for (raft::Configuration& target : next.placement) {
      replace(target, node.id, std::nullopt);
    }
    return next;
  }

  // Returns why a node can take no votes.
  [[nodiscard]] std::optional<Obstacle> unfitness(const Node& node) const {
    const Standing standing = standing_of(state_, peers_, node);
    if (standing == Standing::kIncomplete) {
      return Obstacle::kBehind;
    }
    return standing == Standing::kLacksSpace ? Obstacle::kLacksSpace : absence(node);
  }

  // --- nodes that come ---------------------------------------------------------------------------

  // Returns the empty storage nodes at new addresses. "node-9" comes before "node-10".
  [[nodiscard]] std::vector<Address> applicants() {
    std::vector<Address> found;
    for (const auto& [address, peer] : peers_) {
      if (peer.contact != Contact::kReports || peer.report.is_edge ||
          state_.find_member(address) != nullptr) {
        continue;
      }
      if (const auto obstacle = stranger(nullptr, peer.report); obstacle != Obstacle::kEmpty) {
        wait_for(obstacle, address);
      } else {
        found.push_back(address);
      }
    }
    std::ranges::stable_sort(found, {}, [](const Address& address) { return address.size(); });
    return found;
  }

  // A spread cluster admits all applicants together, and any other one at a time.
  [[nodiscard]] std::optional<State> add_nodes() {
    const std::vector<Address> addresses = applicants();
    // No copy is dropped on the way from a copy on every node to five.
    if (!state_.is_spread() && due_copies(state_, peers_) && has_nodes_to_spread(state_)) {
      return with_copies(kMostVoters);
    }
    if (is_due_to_spread(addresses.size())) {
      return with_ring(state_);
    }
    std::optional<State> next;
    for (const Address& address : addresses) {
      const Report& applicant = peers_.at(address).report;
      const State& before = next ? *next : state_;
      if (const auto wait = hindrance_of_adding(address, applicant, before.nodes.size())) {
        wait_for(wait->obstacle, wait->address);
        continue;
      }
      next = with_node(before, address, applicant);
      if (next && !state_.is_spread()) {
        return next;
      }
    }
    return next ? std::optional(with_ring(*std::move(next))) : std::nullopt;
  }

  // A member that is down is no obstacle: the new node may be the one that takes its votes.
  [[nodiscard]] std::optional<Wait> hindrance_of_adding(const Address& address,
                                                        const Report& applicant,
                                                        std::size_t nodes) const {
    if (nodes >= kNodesMax) {
      return Wait{Obstacle::kRingFull, address};
    }
    if (nodes >= kEverywhereNodesMax && !state_.is_spread() && !planted(Mutant::kAdmitsSixth)) {
      return Wait{Obstacle::kFull, address};
    }
    if (applicant.lacks_space) {
      return Wait{Obstacle::kLacksSpace, address};
    }
    for (const Node& node : state_.nodes) {
      if (report_of(state_, peers_, node) != nullptr &&
          std::ranges::count(applicant.reached, node.id) == 0) {
        return Wait{Obstacle::kUnreached, node.address};
      }
    }
    return std::nullopt;
  }

  // The new node begins without votes, and in a spread cluster without replicas.
  [[nodiscard]] std::optional<State> with_node(State next, const Address& address,
                                               const Report& applicant) const {
    next.last_node = NodeId(next.last_node.value() + 1);
    next.nodes.push_back(
        {next.last_node, place_for(address, next, shape_), applicant.disk, address});
    std::ranges::sort(next.nodes, {}, &Node::place);
    for (raft::Configuration& target : next.placement) {
      if (!next.is_spread() &&
          !replace(target, next.last_node, raft::Member{applicant.spare, next.last_node})) {
        return std::nullopt;
      }
    }
    return next;
  }

  // --- spread clusters ---------------------------------------------------------------------------

  [[nodiscard]] State with_ring(State next) const {
    if (occasion_.proposes) {
      renew_ring(peers_, next);
    }
    return next;
  }

  [[nodiscard]] State with_copies(std::size_t copies) const {
    State next = state_;
    next.copies = copies;
    return with_ring(std::move(next));
  }

  [[nodiscard]] bool is_due_to_spread(std::size_t applicants) const {
    const auto asks = [&](const Node& node) {
      const Report* report = report_of(state_, peers_, node);
      return report != nullptr && report->needs_spread && report->wanted_copies != kMostVoters;
    };
    return !state_.is_spread() && state_.has(Feature::kSpread) &&
           (state_.nodes.size() + applicants > kEverywhereNodesMax ||
            std::ranges::any_of(state_.nodes, asks) || std::ranges::any_of(state_.edges, asks)) &&
           has_nodes_to_spread(state_);
  }

  [[nodiscard]] std::optional<State> move_replicas() {
    if (!state_.is_spread()) {
      return std::nullopt;
    }
    if (const auto copies = due_copies(state_, peers_)) {
      return with_copies(*copies);
    }
    if (has_stale_ring(state_, peers_)) {
      return with_ring(state_);
    }
    Moves moves = next_moves(state_, peers_);
    wait_ = wait_ ? wait_ : moves.wait;
    if (moves.targets.empty() || !occasion_.may_move) {
      return std::nullopt;
    }
    State next = state_;
    for (auto& [group, target] : moves.targets) {
      next.placement[group.value()] = std::move(target);
    }
    return next;
  }

  const State& state_;
  const Peers& peers_;
  const Shape& shape_;
  const Occasion occasion_;
  std::optional<Wait> wait_;
};

}  // namespace

Decision plan(const State& state, const Peers& peers, const Shape& shape, Occasion occasion) {
  return Planner(state, peers, shape, occasion).decide();
}

bool has_nodes_to_spread(const State& state) {
  const auto has_votes = [](const raft::Configuration& one) {
    return one.voters().size() >= kVoters;
  };
  return std::cmp_greater_equal(std::ranges::count(state.nodes, false, &Node::is_retiring),
                                kVoters) &&
         std::ranges::all_of(state.placement, has_votes);
}

}  // namespace godwit::membership
