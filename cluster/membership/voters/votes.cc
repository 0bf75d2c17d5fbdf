#include "cluster/membership/voters/votes.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

namespace {

// A VotePlacer holds the work of one call of `place_votes`.
class VotePlacer {
 public:
  VotePlacer(const State& state, const Peers& peers) {
    for (const Node& node : state.nodes) {
      const Report* report = report_of(state, peers, node);
      Holder& holder = holders_[node.id] = {standing_of(state, peers, node), node.place};
      if (report != nullptr) {
        holder.zone = report->zone;
        holder.lags = !report->lagging.empty();
        is_calm_ = is_calm_ && report->is_current(state) && report->unsettled.empty() &&
                   (holder.standing != Standing::kFit || !holder.lags);
      }
      staying_ += node.is_retiring ? 0 : 1;
    }
    for (const raft::Configuration& target : state.placement) {
      groups_.push_back({.voters = target.voters(), .learners = target.learners()});
      for (const raft::Member& voter : target.voters()) {
        ++holders_.at(voter.node).votes;
      }
    }
  }

  [[nodiscard]] std::vector<raft::Configuration> place() && {
    for (Group& group : groups_) {
      staying_ >= kVoters ? raise_votes(group) : keep_one_vote(group);
      relieve(group);
    }
    // Each pass moves at most one vote of a group, so that all pairs of nodes come to share groups.
    for (bool goes_on = is_calm_ && !planted(Mutant::kVotesNeverReturn); goes_on;) {
      goes_on = std::ranges::count_if(groups_, [this](Group& one) { return improve(one); }) > 0;
    }
    std::vector<raft::Configuration> placement;
    placement.reserve(groups_.size());
    for (Group& group : groups_) {
      placement.push_back(raft::Configuration::make(std::move(group)).value());
    }
    return placement;
  }

 private:
  using Group = raft::Configuration::Parts;
  struct Holder {
    Standing standing = Standing::kFit;
    Place place;
    std::string_view zone;
    bool lags = false;
    std::int64_t votes = 0;
  };

  [[nodiscard]] const Holder& holder(const raft::Member& one) const {
    return holders_.at(one.node);
  }
  [[nodiscard]] bool is_fit(const raft::Member& one) const {
    return holder(one).standing == Standing::kFit;
  }

  // Counts the voters in the zone of `one`, apart from `leaving`.
  [[nodiscard]] std::int64_t neighbours(const Group& group, const raft::Member& one,
                                        const raft::Member& leaving) const {
    return std::ranges::count_if(group.voters, [&](const raft::Member& voter) {
      return voter != leaving && !holder(one).zone.empty() &&
             holder(voter).zone == holder(one).zone;
    });
  }

  // Returns the learner that is best suited to take the vote of `leaving`, if any is fit.
  [[nodiscard]] std::optional<raft::Member> taker(const Group& group,
                                                  const raft::Member& leaving) const {
    const auto best = std::ranges::min_element(group.learners, {}, [&](const raft::Member& one) {
      const Holder& its = holder(one);
      return std::tuple(!is_fit(one), its.lags, neighbours(group, one, leaving), its.votes,
                        its.place);
    });
    return best != group.learners.end() && is_fit(*best) ? std::optional(*best) : std::nullopt;
  }

  void promote(Group& group, raft::Member learner) {
    std::erase(group.learners, learner);
    group.voters.push_back(learner);
    ++holders_.at(learner.node).votes;
  }

  void demote(Group& group, raft::Member voter) {
    std::erase(group.voters, voter);
    group.learners.push_back(voter);
    --holders_.at(voter.node).votes;
  }

  void raise_votes(Group& group) {
    const auto fit =
        std::ranges::count_if(group.learners, [this](auto one) { return is_fit(one); });
    if (group.voters.size() + static_cast<std::size_t>(fit) < kVoters) {
      return;
    }
    while (group.voters.size() < kVoters) {
      promote(group, taker(group, {}).value());
      is_calm_ = false;
    }
  }

  // All groups choose the same node, so that the failure of the other one stops none of them.
  void keep_one_vote(Group& group) {
    const raft::Member kept = std::ranges::min(group.voters, {}, [this](const raft::Member& one) {
      return std::pair(!is_fit(one), holder(one).place);
    });
    for (const raft::Member& voter : std::vector(group.voters)) {
      if (voter != kept && is_fit(kept)) {
        demote(group, voter);
      }
    }
  }

  void relieve(Group& group) {
    for (;;) {
      const raft::Member worst = std::ranges::min(
          group.voters, {}, [this](const raft::Member& one) { return holder(one).standing; });
      const auto learner = taker(group, worst);
      if (holder(worst).standing >= Standing::kAbsent || !learner) {
        return;
      }
      demote(group, worst);
      promote(group, *learner);
      is_calm_ = false;
    }
  }

  // Moves the vote whose move gains most. Returns false if none gains anything.
  bool improve(Group& group) {
    if (group.voters.size() < kVoters ||
        !std::ranges::all_of(group.voters, [this](auto one) { return is_fit(one); })) {
      return false;
    }
    using Gain = std::pair<std::int64_t, std::int64_t>;  // In zones, and in balance.
    Gain most{0, 1};
    std::optional<std::pair<raft::Member, raft::Member>> best;
    for (const raft::Member& voter : group.voters) {
      if (const auto learner = taker(group, voter)) {
        const Gain gain{neighbours(group, voter, voter) - neighbours(group, *learner, voter),
                        holder(voter).votes - holder(*learner).votes};
        best = gain > most ? std::pair(voter, *learner) : best;
        most = std::max(most, gain);
      }
    }
    if (best) {
      demote(group, best->first);
      promote(group, best->second);
    }
    return best.has_value();
  }

  std::map<NodeId, Holder> holders_;
  std::vector<Group> groups_;
  std::size_t staying_ = 0;  // The number of nodes that do not retire.
  bool is_calm_ = true;      // No vote is on its way, and no fit node lags.
};

// A LeaderPlacer chooses a leader for each shard from its candidates.
class LeaderPlacer {
 public:
  LeaderPlacer(const State& state, const std::vector<Goal>& candidates)
      : state_(state), candidates_(candidates) {}

  // The search begins with the first nodes of `former`, as far as they are candidates.
  [[nodiscard]] std::vector<NodeId> place(const std::vector<Goal>& former) && {
    for (std::size_t group = 1; group < candidates_.size(); ++group) {
      const NodeId leader = std::ranges::min(candidates_[group], {}, [&](NodeId node) {
        const bool is_new = former.empty() || former[group].front() != node;
        return std::tuple(is_new, led_[node], state_.find(node)->place);
      });
      leaders_.push_back(leader);
      ++led_[leader];
    }
    // An early choice may have taken the only groups in which some node votes.
    while (std::ranges::any_of(state_.nodes, [&](const Node& node) { return relieve(node.id); })) {
    }
    return std::move(leaders_);
  }

 private:
  // Searches a chain of nodes, each of which can take a group from the one before, that ends at a
  // node with at least two groups fewer than `busy`. Moves these groups, or returns false.
  bool relieve(NodeId busy) {
    const std::size_t most = led_[busy];
    if (std::ranges::none_of(led_, [&](const auto& one) { return one.second + 2 <= most; })) {
      return false;
    }
    std::vector<NodeId> reached{busy};
    std::map<NodeId, std::size_t> takes;
    for (std::size_t next = 0; next < reached.size(); ++next) {
      if (NodeId node = reached[next]; led_[node] + 2 <= led_[busy]) {
        ++led_[node];
        --led_[busy];
        while (node != busy) {
          std::swap(node, leaders_[takes.at(node)]);
        }
        return true;
      }
      for (const auto& [taker, group] : takers_from(reached[next])) {
        if (takes.emplace(taker, group).second) {
          reached.push_back(taker);
        }
      }
    }
    return false;
  }

  // Returns the nodes that vote in a group of this leader, each with the first such group.
  [[nodiscard]] std::map<NodeId, std::size_t> takers_from(NodeId leader) const {
    std::map<NodeId, std::size_t> takers;
    for (std::size_t group = 1; group < leaders_.size(); ++group) {
      if (leaders_[group] == leader) {
        for (const NodeId node : candidates_[group]) {
          takers.emplace(node, group);
        }
      }
    }
    return takers;
  }

  const State& state_;
  const std::vector<Goal>& candidates_;
  std::vector<NodeId> leaders_{NodeId()};  // The meta group has no chosen leader.
  std::map<NodeId, std::size_t> led_;
};

// The choice depends on no other group, so that the moves of those change no leader here.
NodeId leader_in_ring(const State& state, std::size_t group) {
  const raft::Configuration& target = state.placement[group];
  if (const NodeId chosen = state.goals[group].front(); votes_on(target, chosen)) {
    return chosen;
  }
  const auto rank = [&](const raft::Member& voter) {
    const std::size_t turn = (voter.node.value() + (state.copies - 1) * group) % state.copies;
    return std::tuple(!state.is_in_ring(voter.node), turn, voter.node);
  };
  return std::ranges::min(target.voters(), {}, rank).node;
}

}  // namespace

Standing standing_of(const State& state, const Peers& peers, const Node& node) {
  const Report* report = report_of(state, peers, node);
  if (report == nullptr && peer_at(peers, node.address).is_gone &&
      !is_reached(state, peers, node) && !planted(Mutant::kVotesStayWithGone)) {
    return Standing::kGone;
  }
  if (report != nullptr && report->is_stopping && !planted(Mutant::kVotesStayWithStopping)) {
    return Standing::kStopping;
  }
  if (node.is_retiring) {
    return Standing::kRetiring;
  }
  if (report == nullptr) {
    return Standing::kAbsent;
  }
  if (!is_complete(state, *report)) {
    return Standing::kIncomplete;
  }
  return report->lacks_space ? Standing::kLacksSpace : Standing::kFit;
}

std::vector<raft::Configuration> place_votes(const State& state, const Peers& peers) {
  return VotePlacer(state, peers).place();
}

bool is_needed(const State& state, const Peers& peers, const Node& node) {
  if (state.is_spread()) {
    return false;
  }
  const std::vector<raft::Configuration> next = place_votes(state, peers);
  for (std::size_t group = 0; group < next.size(); ++group) {
    if (next[group] != state.placement[group] && votes_on(state.placement[group], node.id)) {
      return true;
    }
  }
  // A change that waits for a replica to be filled takes too long.
  const auto is_filled = [&](const raft::Member& voter) {
    return standing_of(state, peers, *state.find(voter.node)) != Standing::kIncomplete;
  };
  const auto settles_soon = [&](raft::GroupId group) {
    return std::ranges::all_of(state.placement.at(group.value()).voters(), is_filled);
  };
  return std::ranges::any_of(peer_at(peers, node.address).report.unsettled, settles_soon) &&
         !planted(Mutant::kStopsBeforeSettled);
}

std::vector<NodeId> place_leaders(const State& state) {
  if (state.is_spread()) {
    std::vector<NodeId> leaders{NodeId()};
    for (std::size_t group = 1; group < state.placement.size(); ++group) {
      leaders.push_back(leader_in_ring(state, group));
    }
    return leaders;
  }
  std::vector<Goal> voters;
  for (const raft::Configuration& target : state.placement) {
    std::ranges::transform(target.voters(), std::back_inserter(voters.emplace_back()),
                           &raft::Member::node);
  }
  return LeaderPlacer(state, voters).place({});
}

void choose_leaders(const std::vector<Goal>& former, State& state) {
  const std::vector<NodeId> leaders = LeaderPlacer(state, state.goals).place(former);
  for (std::size_t group = 1; group < leaders.size(); ++group) {
    Goal& goal = state.goals[group];
    std::iter_swap(goal.begin(), std::ranges::find(goal, leaders[group]));
  }
}

}  // namespace godwit::membership
