#include "cluster/membership/voters/votes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

using testing::ElementsAre;

// The cluster has 64 shards and five nodes, of which the last two have just joined.
class Votes : public testing::Test {
 protected:
  Report& at(const Address& address) { return peers_[address].report; }
  // Moves the votes, and returns how many each node has.
  std::vector<std::size_t> place() {
    state_.placement = place_votes(state_, peers_);
    std::vector<std::size_t> votes;
    for (const Node& node : state_.nodes) {
      votes.push_back(state_.votes_of(node.id));
    }
    return votes;
  }
  [[nodiscard]] bool needs(const Address& address) const {
    return is_needed(state_, peers_, *state_.find(address));
  }

  State state_ = with_added(kFifth, with_added(kFourth, founded({1, disk(1)}, 65)));
  Peers peers_ = members(state_);
};

TEST_F(Votes, are_spread_evenly_and_then_stay_and_so_are_the_leaders) {
  EXPECT_THAT(place(), testing::Each(39));
  EXPECT_EQ(place_votes(state_, peers_), state_.placement);
  for (const Node& node : state_.nodes) {
    EXPECT_THAT(std::ranges::count(place_leaders(state_), node.id), testing::AnyOf(12, 13));
  }
}

// Nodes of an earlier version choose so, and the two must not pass a shard to and fro.
TEST(Leaders, of_three_nodes_go_round_in_the_order_of_the_places) {
  EXPECT_THAT(place_leaders(founded({}, 5)),
              ElementsAre(NodeId(), NodeId(1), NodeId(2), NodeId(3), NodeId(1)));
}

// Returns the configurations in which three of five nodes vote.
std::vector<raft::Configuration> all_threes() {
  std::vector<raft::Configuration> all;
  std::array votes{true, true, true, false, false};
  do {
    std::vector<raft::Member> voters;
    for (std::uint64_t node = 1; node <= votes.size(); ++node) {
      if (votes.at(node - 1)) {
        voters.push_back(replica_at(node, node));
      }
    }
    all.push_back(configuration(voters));
  } while (std::ranges::prev_permutation(votes).found);
  return all;
}

// The order in which nodes join decides which of these placements a cluster gets.
TEST_F(Votes, of_four_shards_give_four_nodes_a_leader_wherever_they_are) {
  const std::vector<raft::Configuration> threes = all_threes();
  for (std::size_t digits = 0; digits < 10'000; ++digits) {
    state_.placement = {threes[0], threes[digits / 1000], threes[digits / 100 % 10],
                        threes[digits / 10 % 10], threes[digits % 10]};
    const std::vector<NodeId> leaders = place_leaders(state_);
    for (std::size_t group = 1; group < leaders.size(); ++group) {
      ASSERT_TRUE(votes_on(state_.placement[group], leaders[group])) << digits;
    }
    const bool only_three_vote = digits % 1111 == 0;
    ASSERT_EQ(std::set(leaders.begin() + 1, leaders.end()).size(), only_three_vote ? 3U : 4U)
        << digits;
  }
}

TEST_F(Votes, go_to_no_node_that_copies_lacks_space_stops_or_is_silent) {
  peers_[kFifth] = {};
  const Peer fit = peers_[kFourth];
  at(kFourth).replicas.back() = Condition::kReceives;
  EXPECT_THAT(place(), ElementsAre(65, 65, 65, 0, 0));
  for (bool Report::* flag : {&Report::lacks_space, &Report::is_stopping}) {
    peers_[kFourth] = fit;
    at(kFourth).*flag = true;
    EXPECT_THAT(place(), ElementsAre(65, 65, 65, 0, 0));
  }
}

TEST_F(Votes, are_not_balanced_while_a_replica_lags_or_a_change_is_under_way) {
  for (auto groups : {&Report::lagging, &Report::unsettled}) {
    peers_ = members(state_);
    at(kSecond).*groups = {raft::GroupId(1)};
    EXPECT_THAT(place(), ElementsAre(65, 65, 65, 0, 0));
  }
}

TEST_F(Votes, leave_two_nodes_that_stop_which_wait_until_that_is_committed) {
  place();
  at(kFirst).is_stopping = at(kFifth).is_stopping = true;
  EXPECT_TRUE(needs(kFifth));
  EXPECT_THAT(place(), ElementsAre(0, 65, 65, 65, 0));
  at(kFifth).unsettled = {raft::GroupId(3)};
  EXPECT_TRUE(needs(kFifth));
  EXPECT_FALSE(needs(kFirst));
}

TEST_F(Votes, of_three_nodes_that_stop_leave_every_group_a_majority) {
  place();
  at(kThird).is_stopping = at(kFourth).is_stopping = at(kFifth).is_stopping = true;
  const std::vector<std::size_t> votes = place();
  EXPECT_EQ(votes[0] + votes[1], 130U);
  EXPECT_FALSE(needs(kFifth));
}

TEST_F(Votes, stay_with_a_silent_node_until_it_is_gone_for_all) {
  place();
  peers_[kThird] = {};
  EXPECT_EQ(place()[2], 39U);
  peers_[kThird].is_gone = true;
  at(kFirst).reached = {NodeId(3)};
  EXPECT_EQ(place()[2], 39U);
  at(kFirst).reached.clear();
  EXPECT_EQ(place()[2], 0U);
}

TEST_F(Votes, prefer_zones_to_balance) {
  at(kFirst).zone = at(kSecond).zone = at(kThird).zone = "east";
  at(kFourth).zone = "west";
  EXPECT_THAT(place(), testing::UnorderedElementsAre(21, 22, 22, 65, 65));
}

TEST_F(Votes, of_a_single_node_become_three_only_when_two_more_are_whole) {
  state_ = with_added(kThird, with_added(kSecond, first_state({1, disk(1)}, Place(1), kShape)));
  peers_ = members(state_);
  at(kThird).replicas[1] = Condition::kLearns;
  EXPECT_THAT(place(), ElementsAre(3, 0, 0));
  peers_ = members(state_);
  EXPECT_THAT(place(), ElementsAre(3, 3, 3));
  state_.nodes[0].is_retiring = true;
  EXPECT_THAT(place(), ElementsAre(0, 3, 0));
}

}  // namespace
}  // namespace godwit::membership
