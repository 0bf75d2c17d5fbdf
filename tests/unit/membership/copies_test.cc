#include "cluster/membership/spread/copies.h"

#include <gtest/gtest.h>

#include <map>

#include "tests/unit/membership/spread_model.h"

namespace godwit::membership {
namespace {

class CopiesTest : public testing::Test, public SpreadModel {
 protected:
  CopiesTest() : SpreadModel(16) {}

  [[nodiscard]] Peers asking_for(std::uint32_t copies) const {
    Peers peers = view();
    peers.at(address(1)).report.needs_spread = true;
    peers.at(address(1)).report.wanted_copies = copies;
    return peers;
  }
  void keep_five_on(std::uint64_t nodes) {
    grow_to(nodes);
    ASSERT_TRUE(step(asking_for(5)));
    settle();
  }
  [[nodiscard]] bool all_have_five_voters() const {
    return std::ranges::all_of(state.placement, [](const raft::Configuration& one) {
      return one.voters().size() == kMostVoters;
    });
  }
  void lose(std::uint64_t node) {
    running.erase(node);
    lost.insert(node);
  }
};

TEST_F(CopiesTest, two_nodes_may_fail_only_when_the_last_shard_has_five_voters) {
  grow_to(7);
  for (bool moves = step(asking_for(5)); moves; moves = step()) {
    EXPECT_EQ(failures_tolerated(state, view()), all_have_five_voters() ? 2U : 1U);
  }
  EXPECT_TRUE(all_have_five_voters());
  EXPECT_EQ(replicas_to_move(state), 0U);
}

TEST_F(CopiesTest, a_fifth_voter_counts_only_when_it_says_that_it_votes) {
  keep_five_on(5);
  Peers peers = view();
  peers.at(address(5)).report.replicas.at(1) = Condition::kFollows;
  EXPECT_EQ(failures_tolerated(state, peers), 1U);
  peers = view();
  peers.at(address(2)).report.unsettled.emplace_back(1U);
  EXPECT_EQ(failures_tolerated(state, peers), 1U);
}

TEST_F(CopiesTest, the_way_back_is_open_after_any_step) {
  grow_to(6);
  const State three = state;
  for (int steps = 0; steps < 12; ++steps) {
    state = three;
    ASSERT_TRUE(step(asking_for(5)));
    for (int left = steps; left > 0 && step(); --left) {
    }
    ASSERT_TRUE(step(asking_for(3)));
    settle();
    for (std::size_t group = 1; group < shape.groups; ++group) {
      EXPECT_EQ(state.placement[group].members().size(), kVoters) << steps;
    }
  }
}

TEST_F(CopiesTest, a_cluster_that_is_not_spread_goes_to_five_at_once_or_stays_as_it_is) {
  state.ring.clear();
  state.goals.clear();
  grow_to(4);
  EXPECT_EQ(hindrance_of_five(state, view()), CopiesRefusal::kTooFew);
  EXPECT_FALSE(step(asking_for(5)));
  keep_five_on(5);
  EXPECT_TRUE(all_have_five_voters());
  EXPECT_EQ(made, 0U);
}

TEST_F(CopiesTest, five_need_level_4_and_a_current_request) {
  grow_to(5);
  Peers stale = asking_for(5);
  --stale.at(address(1)).report.version;
  EXPECT_FALSE(due_copies(state, stale));
  state.stored_level = level_of(Feature::kSpread);
  EXPECT_FALSE(due_copies(state, asking_for(5)));
}

TEST_F(CopiesTest, zones_of_three_one_and_one_are_refused) {
  zones = "abcaa";
  grow_to(5);
  EXPECT_EQ(hindrance_of_five(state, view()), CopiesRefusal::kZones);
  EXPECT_FALSE(step(asking_for(5)));
}

TEST_F(CopiesTest, none_of_three_zones_gets_a_majority) {
  zones = "abc";
  keep_five_on(5);
  for (const std::uint64_t nodes : {6U, 7U, 9U, 32U}) {
    grow_to(nodes);
    EXPECT_TRUE(all_have_five_voters());
    for (const raft::Configuration& target : state.placement) {
      std::map<std::string, int> votes;
      for (const raft::Member& voter : target.voters()) {
        EXPECT_LE(++votes[state.find(voter.node)->zone], 2) << nodes;
      }
    }
  }
}

TEST_F(CopiesTest, a_node_that_its_zone_needs_is_not_removed_but_may_be_lost) {
  zones = "abcaab";
  keep_five_on(6);
  EXPECT_EQ(judge({NodeId(6)}, state, view()).value().reason, RemovalRefusal::Reason::kZones);
  EXPECT_FALSE(judge({NodeId(5)}, state, view()));
  lose(6);
  settle();
  EXPECT_EQ(state.replicas_of(NodeId(6)), 0U);
  EXPECT_EQ(failures_tolerated(state, view()), 2U);
}

TEST_F(CopiesTest, five_nodes_stay_in_the_ring) {
  keep_five_on(5);
  EXPECT_EQ(judge({NodeId(5), true}, state, view()).value().reason,
            RemovalRefusal::Reason::kFiveCopies);
  lose(4);
  lose(5);
  EXPECT_FALSE(step());
  EXPECT_EQ(failures_tolerated(state, view()), 0U);
}

TEST_F(CopiesTest, two_empty_nodes_are_admitted_and_three_are_not) {
  keep_five_on(5);
  Peers peers = view();
  const auto wipe = [&](std::uint64_t node) {
    peers[address(node)] = applicant(50 + node);
    peers[address(node)].report.known_level = kNewestLevel;
  };
  wipe(4);
  wipe(5);
  EXPECT_EQ(plan(state, peers, shape).next.value().last_node, NodeId(6));
  wipe(3);
  EXPECT_FALSE(step(peers));
  EXPECT_EQ(wait.value().obstacle, Obstacle::kEmpty);
}

TEST_F(CopiesTest, a_state_is_not_read_if_its_copies_do_not_fit_its_goals_or_its_level) {
  keep_five_on(5);
  State other = state;
  other.copies = kVoters;
  EXPECT_FALSE(decode_state(encode(other), shape));
  state.stored_level = level_of(Feature::kSpread);
  EXPECT_FALSE(decode_state(encode(state), shape));
}

}  // namespace
}  // namespace godwit::membership
