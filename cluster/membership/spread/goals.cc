#include "cluster/membership/spread/goals.h"

#include <algorithm>
#include <bit>
#include <set>
#include <utility>

#include "cluster/membership/mutant.h"
#include "cluster/membership/spread/ring.h"
#include "cluster/membership/voters/votes.h"

namespace godwit::membership {

namespace {

// A copy is made only if it lessens the strain by as much as one that goes between two nodes whose
// numbers differ by the mean divided by this.
constexpr int kToleranceDivisor = 16;
// A replica above the mean, rounded up, strains this many times more than another one.
constexpr int kOverloadWeight = 4;

// A ShardDealer assigns the shards to the sets of a ring, by a local search that begins where
// they are. It minimizes the strain, which grows with the square of each node's replicas.
class ShardDealer {
 public:
  ShardDealer(const State& state, const Ring& ring)
      : sets_(ring.sets_for_shards()),
        loads_(ring.size()),
        mean_(static_cast<int>((state.copies * (state.placement.size() - 1) + ring.size() - 1) /
                               ring.size())),
        price_(mean_ / kToleranceDivisor) {
    for (std::size_t group = 1; group < state.placement.size(); ++group) {
      shards_.push_back({.held = ring.seats_of(state.placement[group].members())});
    }
  }

  // Returns the set of each shard.
  [[nodiscard]] std::vector<Seats> deal() && {
    for (Dealt& shard : shards_) {
      assign(shard, std::ranges::min(sets_, {}, [&](Seats set) {
               return std::pair(shard.copies_for(set), strain_of(set, 1));
             }));
    }
    while (shift_one() || swap_pairs()) {
    }
    std::vector<Seats> dealt(shards_.size());
    std::ranges::transform(shards_, dealt.begin(), &Dealt::set);
    return dealt;
  }

 private:
  struct Dealt {
    Seats held = 0;
    Seats set = 0;
    [[nodiscard]] int copies_for(Seats other) const { return std::popcount(other & ~held); }
    [[nodiscard]] int further_copies_for(Seats other) const {
      return copies_for(other) - copies_for(set);
    }
  };

  // Returns the strain of the last replica on each of these nodes, after each has got `added`.
  [[nodiscard]] int strain_of(Seats seats, int added) const {
    int strain = 0;
    for (; seats != 0; seats &= seats - 1) {
      const int load = loads_[static_cast<std::size_t>(std::countr_zero(seats))] + added;
      strain += load + kOverloadWeight * std::max(0, load - mean_);
    }
    return strain;
  }

  void assign(Dealt& shard, Seats set) {
    for (std::size_t position = 0; position < loads_.size(); ++position) {
      loads_[position] +=
          std::popcount(set & seat_at(position)) - std::popcount(shard.set & seat_at(position));
    }
    shard.set = set;
  }

  // Returns one of each kind of shards that have the same nodes and the same set.
  [[nodiscard]] std::vector<Dealt*> samples() {
    std::set<std::pair<Seats, Seats>> kinds;
    std::vector<Dealt*> found;
    for (Dealt& shard : shards_) {
      if (kinds.insert({shard.held, shard.set}).second) {
        found.push_back(&shard);
      }
    }
    return found;
  }

  // Gives the shard another set whose move gains most. Returns false if none gains anything.
  bool shift_one() {
    std::pair<int, int> most{0, 0};  // A move gains in strain, and then in copies.
    std::pair<Dealt*, Seats> best{};
    for (Dealt* shard : samples()) {
      for (const Seats set : sets_) {
        const int copies = shard->further_copies_for(set);
        const int relief = strain_of(shard->set & ~set, 0) - strain_of(set & ~shard->set, 1);
        if (const std::pair gain(relief - price_ * copies, -copies); gain > most) {
          most = gain;
          best = {shard, set};
        }
      }
    }
    if (best.first != nullptr) {
      assign(*best.first, best.second);
    }
    return best.first != nullptr;
  }

  // Lets shards swap their sets if that saves copies. Returns false if none do.
  bool swap_pairs() {
    bool has_swapped = false;
    const std::vector<Dealt*> kinds = samples();
    for (Dealt* one : kinds) {
      for (Dealt* other : kinds) {
        if (one->further_copies_for(other->set) + other->further_copies_for(one->set) < 0) {
          std::swap(one->set, other->set);
          has_swapped = true;
        }
      }
    }
    return has_swapped;
  }

  const std::vector<Seats> sets_;
  std::vector<int> loads_;  // Each position has so many replicas of shards.
  const int mean_;
  const int price_;  // A copy has to lessen the strain by more than this.
  std::vector<Dealt> shards_;
};

Seats seats_of_meta_group(const State& state, const Ring& ring, std::vector<Seats> used) {
  std::ranges::sort(used);
  used.erase(std::unique(used.begin(), used.end()), used.end());
  std::vector<Seats> choices = ring.neighbourhoods(kMostVoters);
  if (choices.empty()) {
    choices = ring.sets_for_shards();
  }
  if (state.copies == kMostVoters && planted(Mutant::kMetaHasThreeOfFive)) {
    choices = ring.neighbourhoods(kVoters);
  }
  const Seats held = ring.seats_of(state.placement.at(kMetaGroup.value()).members());
  used.push_back(0);
  return std::ranges::min(choices, {}, [&](Seats seats) {
    used.back() = seats;
    return std::pair(ring.excess_partners(used), std::popcount(seats & ~held));
  });
}

}  // namespace

void set_goals(std::vector<NodeId> nodes, State& state) {
  std::vector<Goal> former = state.goals;
  if (!state.is_spread()) {
    for (const NodeId leader : place_leaders(state)) {
      former.push_back({leader});
    }
  }
  state.ring = arrange_ring(state, std::move(nodes));
  const Ring ring(state, state.ring);
  const std::vector<Seats> sets = ShardDealer(state, ring).deal();
  state.goals = {ring.nodes_at(seats_of_meta_group(state, ring, sets))};
  for (const Seats set : sets) {
    state.goals.push_back(ring.nodes_at(set));
  }
  choose_leaders(former, state);
}

}  // namespace godwit::membership
