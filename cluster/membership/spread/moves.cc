#include "cluster/membership/spread/moves.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "cluster/membership/mutant.h"
#include "cluster/membership/spread/progress.h"

namespace godwit::membership {

namespace {

// A Mover holds the work of one call of `next_moves`.
class Mover {
 public:
  Mover(const State& state, const Peers& peers) : state_(state), peers_(peers) {
    for (const Node& node : state.nodes) {
      const Report* report = report_of(state, peers, node);
      const bool is_silent = report == nullptr;
      hosts_[node.id] = {.node = &node,
                         .report = report,
                         .is_current = !is_silent && report->is_current(state),
                         .is_gone = is_silent && peer_at(peers, node.address).is_gone,
                         .is_written_off = is_silent && !state.is_in_ring(node.id)};
    }
    for (std::uint32_t number = 0; number < state.placement.size(); ++number) {
      count_copies(raft::GroupId(number));
    }
  }

  // The groups that lack a copy are the first to get the room of the receivers.
  [[nodiscard]] Moves move(std::vector<raft::GroupId> groups) && {
    std::stable_partition(groups.begin(), groups.end(),
                          [this](raft::GroupId id) { return lacks_copy(id); });
    for (const raft::GroupId id : groups) {
      const raft::Configuration& target = state_.placement[id.value()];
      Group group{id, wanted_by(id), {.voters = target.voters(), .learners = target.learners()}};
      if (!move_vote(group)) {
        drop_learners(group);
      }
      add_learners(group);
      // This fails only if two nodes report the same id for their new replicas.
      if (auto next = raft::Configuration::make(std::move(group.parts)); next && *next != target) {
        moves_.targets.emplace(id, *std::move(next));
      }
    }
    return std::move(moves_);
  }

 private:
  struct Host {
    const Node* node = nullptr;
    const Report* report = nullptr;
    bool is_current = false;
    bool is_gone = false;
    bool is_written_off = false;  // The node is silent, and has left the ring.
    std::size_t copies_under_way = 0;

    [[nodiscard]] bool lacks_space() const { return report != nullptr && report->lacks_space; }
    [[nodiscard]] bool has_whole(raft::GroupId id) const {
      return report != nullptr && is_whole(report->replicas.at(id.value()));
    }
    [[nodiscard]] bool votes_in(raft::GroupId id) const {
      return is_current && report->replicas.at(id.value()) == Condition::kVotes;
    }
    [[nodiscard]] bool has_caught_up(raft::GroupId id) const {
      return is_current && has_whole(id) && std::ranges::count(report->lagging, id) == 0;
    }
    [[nodiscard]] bool is_settled(raft::GroupId id) const {
      return votes_in(id) && has_caught_up(id) && std::ranges::count(report->unsettled, id) == 0;
    }
    // A move to a node that is blocked is called off.
    [[nodiscard]] bool is_blocked(raft::GroupId id) const {
      return is_gone || (lacks_space() && !has_whole(id));
    }
  };
  struct Group {
    raft::GroupId id;
    Goal wanted;
    raft::Configuration::Parts parts;

    [[nodiscard]] bool wants(const raft::Member& one) const {
      return std::ranges::count(wanted, one.node) > 0;
    }
  };

  [[nodiscard]] const Host& host(const raft::Member& one) const { return hosts_.at(one.node); }
  [[nodiscard]] bool holds(NodeId node, raft::GroupId id) const {
    return state_.replica_on(id, node) != raft::ReplicaId();
  }
  [[nodiscard]] bool lacks_copy(raft::GroupId id) const {
    return std::ranges::any_of(
        state_.placement[id.value()].voters(),
        [this](const raft::Member& one) { return host(one).is_written_off; });
  }
  // A learner of the placement may still have its vote.
  [[nodiscard]] bool has_majority(raft::GroupId id) const {
    const raft::Configuration& target = state_.placement[id.value()];
    const auto runs = [&](const raft::Member& one) { return host(one).has_whole(id); };
    const auto votes = [&](const raft::Member& one) { return host(one).votes_in(id); };
    return std::ranges::count_if(target.voters(), runs) +
               std::ranges::count_if(target.learners(), votes) >
           std::ssize(target.voters()) / 2;
  }

  void count_copies(raft::GroupId id) {
    const raft::Configuration& target = state_.placement[id.value()];
    for (const auto* members : {&target.voters(), &target.learners()}) {
      for (const raft::Member& one : *members) {
        Host& its = hosts_.at(one.node);
        its.copies_under_way += !its.has_whole(id) && has_majority(id) ? 1 : 0;
      }
    }
  }

  // Names the node if more than a moment's work is in the way. A replica may lag only because
  // another one is absent, so any other reason goes first.
  void wait_for(const Host& its, raft::GroupId id) {
    if (moves_.wait && moves_.wait->obstacle != Obstacle::kBehind) {
      return;
    }
    const Address& address = its.node->address;
    if (its.report == nullptr) {
      const Contact contact = peer_at(peers_, address).contact;
      moves_.wait = {obstacle_of(contact).value_or(Obstacle::kSilent), address};
    } else if (its.is_blocked(id)) {
      moves_.wait = {Obstacle::kLacksSpace, address};
    } else if (!moves_.wait && std::ranges::count(its.report->lagging, id) > 0) {
      moves_.wait = {Obstacle::kBehind, address};
    }
  }

  // A group that lacks a copy does not wait for a blocked node. Another one stands in for that.
  [[nodiscard]] Goal wanted_by(raft::GroupId id) const {
    Goal wanted = state_.goals[id.value()];
    if (!lacks_copy(id)) {
      return wanted;
    }
    for (NodeId& node : wanted) {
      if (!hosts_.at(node).is_blocked(id) || votes_on(state_.placement[id.value()], node)) {
        continue;
      }
      const auto is_unfit = [&](NodeId other) {
        return hosts_.at(other).is_blocked(id) || std::ranges::count(wanted, other) > 0;
      };
      const NodeId best = std::ranges::min(state_.ring, {}, [&](NodeId other) {
        const Host& its = hosts_.at(other);
        return std::tuple(is_unfit(other), !holds(other, id), its.report == nullptr,
                          its.node->zone != hosts_.at(node).node->zone, its.copies_under_way);
      });
      node = is_unfit(best) ? node : best;
    }
    return wanted;
  }

  [[nodiscard]] std::size_t count_unsettled(const Group& group) {
    std::size_t count = 0;
    for (const raft::Member& voter : group.parts.voters) {
      if (!host(voter).is_settled(group.id)) {
        wait_for(host(voter), group.id);
        ++count;
      }
    }
    return count;
  }

  // --- the three steps -------------------------------------------------------------------------

  // A node draws another id with each drop. Only a current report shows one that no replica of this
  // group has had (P-13).
  void add_learners(Group& group) {
    if (!has_majority(group.id)) {
      for (const raft::Member& voter : group.parts.voters) {
        wait_for(host(voter), group.id);
      }
      return;
    }
    for (const NodeId node : group.wanted) {
      if (votes_on(state_.placement[group.id.value()], node)) {
        continue;
      }
      Host& its = hosts_.at(node);
      wait_for(its, group.id);
      if (its.is_current && !holds(node, group.id) && !its.lacks_space() &&
          !its.report->is_stopping && its.copies_under_way < kCopiesUnderWayMax &&
          group.parts.learners.size() < raft::kLearnersMax) {
        group.parts.learners.push_back({its.report->spare, node});
        ++its.copies_under_way;
      }
    }
  }

  // A group moves one vote at a time, so a majority of its former voters outlives the next drop.
  bool move_vote(Group& group) {
    const std::size_t voters = group.parts.voters.size();
    if (voters > group.wanted.size() && pass_vote(group, giver_for(group, {}), std::nullopt)) {
      return true;
    }
    for (const raft::Member& learner : std::vector(group.parts.learners)) {
      const Host& its = host(learner);
      if (!its.has_caught_up(group.id) || its.report->is_stopping) {
        continue;
      }
      const auto giver = giver_for(group, learner);
      const bool grows =
          voters < group.wanted.size() && (!giver || host(*giver).has_whole(group.id));
      const bool is_due = group.wants(learner) && (grows || giver);
      if ((is_due && pass_vote(group, grows ? std::nullopt : giver, learner)) ||
          (its.votes_in(group.id) && keep_vote(group, learner))) {
        return true;
      }
    }
    return false;
  }

  // Returns the voter that goes first: one that is no copy, and else one from the zone that would
  // have most votes. So a group keeps its three zones on the way.
  [[nodiscard]] std::optional<raft::Member> giver_for(const Group& group,
                                                      std::optional<raft::Member> taker) const {
    const auto in_zone_of = [&](const raft::Member& voter) {
      const std::string& zone = host(voter).node->zone;
      const auto is_there = [&](const raft::Member& one) {
        return !zone.empty() && host(one).node->zone == zone;
      };
      return std::ranges::count_if(group.parts.voters, is_there) +
             (taker && is_there(*taker) ? 1 : 0);
    };
    const raft::Member first =
        std::ranges::min(group.parts.voters, {}, [&](const raft::Member& one) {
          return std::tuple(group.wants(one), host(one).has_whole(group.id), -in_zone_of(one),
                            host(one).has_caught_up(group.id), !host(one).node->is_retiring);
        });
    return group.wants(first) ? std::nullopt : std::optional(first);
  }

  // The replica has not handed its vote over yet. It keeps it if a voter is gone or damaged by now,
  // because a renewal counts only the voters of the placement.
  bool keep_vote(Group& group, raft::Member former) {
    const auto gone = std::ranges::find_if(group.parts.voters, [&](const raft::Member& one) {
      const Host& its = host(one);
      return its.is_gone || its.is_written_off ||
             (its.is_current && its.report->replicas.at(group.id.value()) == Condition::kMissing);
    });
    return gone != group.parts.voters.end() && pass_vote(group, *gone, former);
  }

  // The voters that stay have to be settled, unless the giver is no copy: nothing is lost with its
  // vote, and the group may be unable to settle with it.
  bool pass_vote(Group& group, std::optional<raft::Member> giver,
                 std::optional<raft::Member> taker) {
    Group next = group;
    if (giver) {
      std::erase(next.parts.voters, *giver);
      next.parts.learners.push_back(*giver);
    }
    if ((!giver || host(*giver).has_whole(group.id)) && count_unsettled(next) > 0) {
      return false;
    }
    if (taker) {
      std::erase(next.parts.learners, *taker);
      next.parts.voters.push_back(*taker);
    }
    if (next.parts.learners.size() > raft::kLearnersMax) {
      return false;
    }
    group = std::move(next);
    return true;
  }

  void drop_learners(Group& group) {
    const auto goes = [&](const raft::Member& one) {
      return !group.wants(one) || host(one).is_blocked(group.id);
    };
    if (std::ranges::any_of(group.parts.learners, goes) &&
        (count_unsettled(group) <= (planted(Mutant::kDropsWithTwoCopies) ? 1U : 0U) ||
         planted(Mutant::kDropsUnsettledReplica))) {
      std::erase_if(group.parts.learners, goes);
    }
  }

  const State& state_;
  const Peers& peers_;
  std::map<NodeId, Host> hosts_;
  Moves moves_;
};

}  // namespace

Moves next_moves(const State& state, const Peers& peers) {
  std::vector<raft::GroupId> groups;
  for (std::uint32_t number = 0; number < state.placement.size(); ++number) {
    if (replicas_to_move(state, raft::GroupId(number)) > 0) {
      groups.emplace_back(number);
    }
  }
  return groups.empty() ? Moves() : Mover(state, peers).move(std::move(groups));
}

}  // namespace godwit::membership
