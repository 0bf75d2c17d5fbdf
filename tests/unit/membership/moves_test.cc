#include "cluster/membership/spread/moves.h"

#include <gtest/gtest.h>

#include "cluster/membership/voters/votes.h"
#include "tests/unit/membership/spread_model.h"

namespace godwit::membership {
namespace {

class MovesTest : public testing::Test, public SpreadModel {
 protected:
  MovesTest() : SpreadModel(16) {}

  [[nodiscard]] std::size_t held(std::uint64_t node) const {
    return state.replicas_of(NodeId(node));
  }
  // The node fills no replica from now on.
  void stall(std::uint64_t node, bool lacks_space) {
    edit = [node, lacks_space](Peers& peers) {
      Report& report = peers.at(address(node)).report;
      std::ranges::replace(report.replicas, Condition::kFollows, Condition::kReceives);
      report.lacks_space = lacks_space;
    };
  }
  // Returns a group whose placement has just given a vote to the new node 4.
  raft::GroupId move_a_vote() {
    start(4, 4);
    while (state.votes_of(NodeId(4)) == 0 && step()) {
    }
    const auto found = std::ranges::find_if(
        state.placement, [](const auto& one) { return votes_on(one, NodeId(4)); });
    return raft::GroupId(static_cast<std::uint32_t>(found - state.placement.begin()));
  }
  void unspread() {
    state.ring.clear();
    state.goals.clear();
  }
};

TEST_F(MovesTest, five_nodes_spread_at_the_command_and_copy_nothing) {
  unspread();
  grow_to(5);
  EXPECT_FALSE(state.is_spread());
  edit = [](Peers& peers) { peers.at(address(5)).report.needs_spread = true; };
  settle();
  EXPECT_EQ(made, 0U);
  EXPECT_EQ(held(1) + held(2) + held(3) + held(4) + held(5), 3 * 16 + 5U);
}

TEST_F(MovesTest, a_sixth_node_spreads_the_cluster_only_at_level_3) {
  unspread();
  state.stored_level = 0;
  grow_to(6);
  EXPECT_EQ(wait, (Wait{Obstacle::kFull, address(6)}));
  EXPECT_NE(describe(Obstacle::kFull, "").find("godwit cluster copies 3"), std::string::npos);
  state.stored_level = kNewestLevel;
  settle();
  EXPECT_EQ(state.ring.size(), 6U);
  EXPECT_EQ(replicas_to_move(state), 0U);
}

TEST_F(MovesTest, one_state_admits_29_nodes_and_a_33rd_waits) {
  start(4, 33);
  step();
  EXPECT_EQ(state.ring.size(), kNodesMax);
  EXPECT_FALSE(plan(state, view(), shape, {.may_move = false}).next);
  const std::size_t due = replicas_to_move(state) - replicas_to_move(state, kMetaGroup);
  settle();
  EXPECT_EQ(made, due);
  EXPECT_EQ(replicas_to_move(state), 0U);
  EXPECT_EQ(wait, (Wait{Obstacle::kRingFull, address(33)}));
}

TEST_F(MovesTest, nodes_in_quick_succession_get_each_replica_once) {
  for (std::uint64_t node = 4; node <= 9; ++node) {
    start(node, node);
    step();
  }
  settle();
  EXPECT_LE(made, 32U);
}

TEST_F(MovesTest, a_receiver_fills_few_replicas_at_a_time_and_stays_complete) {
  stall(4, false);
  grow_to(4);
  EXPECT_EQ(held(4), kCopiesUnderWayMax);
  EXPECT_EQ(state.votes_of(NodeId(4)), 0U);
  EXPECT_TRUE(is_complete(state, view().at(address(4)).report));
  EXPECT_FALSE(wait);
}

TEST_F(MovesTest, a_full_disk_calls_off_only_its_own_moves) {
  stall(4, false);
  grow_to(6);
  stall(4, true);
  settle();
  EXPECT_EQ(held(4), 0U);
  EXPECT_GE(state.votes_of(NodeId(5)), 7U);
  EXPECT_EQ(wait, (Wait{Obstacle::kLacksSpace, address(4)}));
  edit = {};
  settle();
  EXPECT_EQ(replicas_to_move(state), 0U);
}

TEST_F(MovesTest, a_receiver_that_has_restarted_gets_replicas_under_its_new_id) {
  stall(4, false);
  grow_to(4);
  Peers peers = view();
  std::ranges::replace(peers.at(address(4)).report.replicas, Condition::kReceives,
                       Condition::kMissing);
  step(peers);
  EXPECT_EQ(made, kCopiesUnderWayMax);
}

TEST_F(MovesTest, a_stale_report_gets_no_replica) {
  start(4, 4);
  step();
  edit = [](Peers& peers) { --peers.at(address(4)).report.version; };
  EXPECT_FALSE(step());
}

TEST_F(MovesTest, a_replica_is_dropped_only_when_all_three_voters_are_settled) {
  const raft::GroupId group = move_a_vote();
  const raft::Configuration& target = state.placement.at(group.value());
  ASSERT_EQ(target.learners().size(), 1U);
  const std::vector<std::function<void(Peer&)>> flaws{
      [](Peer& peer) { peer = {}; }, [](Peer& peer) { --peer.report.version; },
      [&](Peer& peer) { peer.report.lagging = {group}; },
      [&](Peer& peer) { peer.report.unsettled = {group}; },
      [&](Peer& peer) { peer.report.replicas[group.value()] = Condition::kFollows; }};
  for (const raft::Member& voter : target.voters()) {
    for (const auto& flaw : flaws) {
      Peers peers = view();
      flaw(peers.at(address(voter.node.value())));
      EXPECT_FALSE(next_moves(state, peers).targets.contains(group));
    }
  }
  EXPECT_TRUE(next_moves(state, view()).targets.at(group).learners().empty());
}

TEST_F(MovesTest, a_receiver_that_dies_before_it_votes_leaves_the_vote_where_it_was) {
  move_a_vote();
  edit = [](Peers& peers) {
    for (auto& one : peers) {
      std::ranges::replace(one.second.report.replicas, Condition::kFollows, Condition::kVotes);
    }
    peers[address(4)] = {.is_gone = true};
  };
  settle();
  EXPECT_EQ(held(4), 0U);
  EXPECT_EQ(wait, (Wait{Obstacle::kSilent, address(4)}));
}

TEST_F(MovesTest, two_damaged_voters_are_renewed_while_the_former_one_still_votes) {
  const std::size_t group = move_a_vote().value();
  const raft::Configuration before = state.placement[group];
  edit = [&](Peers& peers) {
    for (const raft::Member& one : before.members()) {
      const bool is_damaged = before.is_voter(one.replica) && one != before.voters().front();
      if (state.placement[group].is_member(one.replica)) {
        peers.at(address(one.node.value())).report.replicas[group] =
            is_damaged ? Condition::kMissing : Condition::kVotes;
      }
    }
  };
  settle();
  EXPECT_EQ(replicas_to_move(state), 0U);
}

TEST_F(MovesTest, nothing_moves_for_a_node_that_stops) {
  grow_to(6);
  EXPECT_EQ(failures_tolerated(state, view()), 1U);
  edit = [](Peers& peers) { peers.at(address(2)).report.is_stopping = true; };
  EXPECT_FALSE(step());
  EXPECT_FALSE(is_needed(state, view(), *state.find(NodeId(2))));
  edit = [](Peers& peers) { peers[address(2)] = {.is_gone = true}; };
  EXPECT_FALSE(step());
  EXPECT_EQ(failures_tolerated(state, view()), 0U);
}

TEST_F(MovesTest, a_lost_node_is_copied_anew_and_gets_a_share_when_it_returns) {
  grow_to(6);
  lost = {2};
  Peers heard = view();
  heard.at(address(3)).report.reached = {NodeId(2)};
  EXPECT_FALSE(step(heard));
  settle();
  EXPECT_EQ(held(2), 0U);
  EXPECT_EQ(state.nodes.size(), 6U);
  EXPECT_EQ(failures_tolerated(state, view()), 1U);
  lost = {};
  settle();
  EXPECT_GE(held(2), 7U);
}

TEST_F(MovesTest, a_lost_node_of_three_keeps_its_replicas_until_a_fourth_comes) {
  lost = {2};
  EXPECT_FALSE(step());
  grow_to(4);
  EXPECT_EQ(held(2), 0U);
  retire(2);
  settle();
  EXPECT_EQ(state.nodes.size(), 3U);
}

TEST_F(MovesTest, another_node_stands_in_for_a_full_one_when_a_copy_is_lost) {
  grow_to(7);
  lost = {2};
  stall(4, true);
  settle();
  EXPECT_EQ(held(2), 0U);
  EXPECT_EQ(wait, (Wait{Obstacle::kLacksSpace, address(4)}));
}

TEST_F(MovesTest, a_shard_without_a_majority_keeps_its_replicas_and_holds_up_no_other) {
  grow_to(9);
  const State before = state;
  lost = {7, 8};
  settle();
  for (std::uint32_t group = 1; group < shape.groups; ++group) {
    const raft::Configuration& former = before.placement[group];
    EXPECT_TRUE(votes_on(former, NodeId(7)) && votes_on(former, NodeId(8))
                    ? state.placement[group] == former
                    : replicas_to_move(state, raft::GroupId(group)) == 0);
  }
  EXPECT_EQ(wait.value().obstacle, Obstacle::kSilent);
}

TEST_F(MovesTest, a_new_disk_gets_the_position_and_the_replicas_of_the_old_one) {
  grow_to(6);
  const std::size_t before = held(5);
  Peers peers = view();
  peers[address(5)] = process(77);
  step(peers);
  EXPECT_EQ(held(7), before);
  EXPECT_FALSE(step());
}

TEST_F(MovesTest, replicas_follow_zones_that_are_named_later) {
  grow_to(6);
  zones = "aabbcc";
  settle();
  for (std::size_t group = 1; group < shape.groups; ++group) {
    EXPECT_NE(votes_on(state.placement[group], NodeId(1)),
              votes_on(state.placement[group], NodeId(2)));
  }
}

TEST_F(MovesTest, six_nodes_retire_together_and_each_stays_until_its_shards_have_moved) {
  grow_to(9);
  for (std::uint64_t node = 4; node <= 9; ++node) {
    retire(node);
    EXPECT_FALSE(may_stop_for_good(state, view(), *state.find(NodeId(node))));
    EXPECT_EQ(replicas_to_move_from(state, NodeId(node)), held(node));
  }
  EXPECT_EQ(judge({NodeId(3), true}, state, view()).value().reason,
            RemovalRefusal::Reason::kThreeCopies);
  const std::size_t lacking = 3 * shape.groups - held(1) - held(2) - held(3);
  settle();
  EXPECT_LE(made, lacking);
  EXPECT_TRUE(may_stop_for_good(state, view(), *state.find(NodeId(9))));
  running = {1, 2, 3};
  settle();
  EXPECT_EQ(state.nodes.size(), 3U);
}

TEST_F(MovesTest, a_state_that_contradicts_its_ring_is_refused) {
  grow_to(6);
  const std::vector<std::function<void(State&)>> flaws{
      [](State& one) { one.stored_level = 0; },
      [](State& one) { one.ring.clear(); },
      [](State& one) { one.ring.pop_back(); },
      [](State& one) { one.ring.push_back(one.ring.front()); },
      [](State& one) { one.ring.emplace_back(99); },
      [](State& one) { one.goals.pop_back(); },
      [](State& one) { one.goals[1] = one.goals[0]; },
      [](State& one) { one.nodes[0].is_retiring = true; },
      [](State& one) { one.nodes[0].zone.resize(kZoneBytesMax + 1); },
      [](State& one) { one.placement[1] = first_configuration(1); }};
  for (const auto& flaw : flaws) {
    State flawed = state;
    flaw(flawed);
    EXPECT_FALSE(decode_state(encode(flawed), shape));
  }
}

}  // namespace
}  // namespace godwit::membership
