#include "cluster/membership/plan.h"

#include <gtest/gtest.h>

#include <set>
#include <string_view>
#include <utility>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

class Plan : public testing::Test {
 protected:
  void know(const State& state) {
    state_ = state;
    peers_ = members(state);
  }
  Report& at(const Address& place) { return peers_[place].report; }
  [[nodiscard]] Decision decide() const { return plan(state_, peers_, kShape); }
  [[nodiscard]] bool rests() const { return !decide().next && !decide().wait; }
  [[nodiscard]] bool waits(Obstacle obstacle, const Address& place) const {
    return !decide().next && decide().wait == Wait{obstacle, place};
  }

  State state_ = founded();
  Peers peers_ = members(state_);
};

TEST_F(Plan, leaves_a_whole_cluster_alone) { EXPECT_TRUE(rests()); }

TEST_F(Plan, gives_up_no_node_for_its_silence) {
  peers_[kThird] = {};
  EXPECT_TRUE(rests());
}

// --- admission -----------------------------------------------------------------------------------

TEST_F(Plan, gives_an_applicant_the_place_a_new_id_and_all_replicas) {
  peers_[kThird] = applicant(9);
  EXPECT_EQ(decide().next, with_third_replaced());
  EXPECT_FALSE(decide().wait);
}

TEST_F(Plan, admits_an_applicant_once) {
  know(with_third_replaced());
  peers_[kThird] = applicant(9);
  EXPECT_TRUE(rests());
}

TEST_F(Plan, counts_ids_on_when_the_successor_is_lost_too) {
  know(with_third_replaced());
  peers_[kThird] = applicant(10);
  EXPECT_EQ(decide().next.value().nodes.back(), (Node{NodeId(5), Place(3), disk(10), kThird}));
}

TEST_F(Plan, takes_an_applicant_for_a_founder_only_if_it_is_pledged_and_unused) {
  peers_[kThird] = applicant(3, state_.foundation);
  EXPECT_TRUE(rests());
  at(kThird).has_remains = true;
  EXPECT_EQ(decide().next.value().find(kThird)->id, NodeId(4));
  peers_[kThird] = applicant(3, {2, disk(7)});
  EXPECT_EQ(decide().next.value().find(kThird)->id, NodeId(4));

  know(founded({}));  // Such a cluster is older than pledges.
  peers_[kThird] = applicant(3);
  EXPECT_EQ(decide().next.value().find(kThird)->id, NodeId(4));
}

TEST_F(Plan, admits_nobody_whose_spare_id_another_replica_has) {
  peers_[kThird] = applicant(9);
  at(kThird).spare = raft::ReplicaId(1);
  EXPECT_FALSE(decide().next);
}

// --- obstacles -----------------------------------------------------------------------------------

TEST_F(Plan, waits_for_a_node_that_the_majority_needs) {
  peers_[kThird] = applicant(9);
  for (const auto& [contact, obstacle] : {std::pair(Contact::kSilent, Obstacle::kSilent),
                                          std::pair(Contact::kRefuses, Obstacle::kRefuses),
                                          std::pair(Contact::kOutdated, Obstacle::kOutdated)}) {
    peers_[kSecond] = {contact, {}};
    EXPECT_TRUE(waits(obstacle, kSecond)) << name_of(obstacle);
  }
}

TEST_F(Plan, admits_neither_of_two_applicants) {
  peers_[kSecond] = applicant(8);
  peers_[kThird] = applicant(9);
  EXPECT_TRUE(waits(Obstacle::kEmpty, kThird));
}

TEST_F(Plan, admits_nobody_while_one_group_lacks_a_voting_majority) {
  peers_[kThird] = applicant(9);
  for (const Condition condition :
       {Condition::kLearns, Condition::kReceives, Condition::kMissing}) {
    at(kSecond).replicas.back() = condition;
    EXPECT_FALSE(decide().next);
    EXPECT_TRUE(decide().wait);
  }
  at(kSecond).replicas.back() = Condition::kLearns;
  EXPECT_TRUE(waits(Obstacle::kIncomplete, kSecond));
}

TEST_F(Plan, admits_nobody_while_another_copy_lags) {
  at(kSecond).lagging = {raft::GroupId(2)};
  EXPECT_TRUE(rests());
  peers_[kThird] = applicant(9);
  EXPECT_TRUE(waits(Obstacle::kBehind, kSecond));
  at(kSecond).lagging.clear();
  EXPECT_EQ(decide().next, with_third_replaced());
}

// A replica lags whenever its group has no majority.
TEST_F(Plan, names_an_absent_node_rather_than_one_that_lags) {
  for (const auto& [absent, lagging] : {std::pair(kFirst, kSecond), std::pair(kSecond, kFirst)}) {
    know(founded());
    at(kThird).replicas[1] = Condition::kMissing;
    at(lagging).lagging = {raft::GroupId(1)};
    peers_[absent] = {};
    EXPECT_TRUE(waits(Obstacle::kSilent, absent));
  }
}

TEST_F(Plan, replaces_no_node_that_another_one_still_reaches) {
  peers_[kThird] = applicant(9);
  at(kSecond).reached = {NodeId(1), NodeId(3)};
  EXPECT_TRUE(waits(Obstacle::kStillRuns, kThird));
}

TEST_F(Plan, names_the_disk_of_a_node_that_was_replaced) {
  know(with_third_replaced());
  peers_[kThird] = member(founded(), kThird);
  EXPECT_TRUE(waits(Obstacle::kReplacedDisk, kThird));
}

TEST_F(Plan, names_the_disk_of_another_cluster) {
  peers_[kThird] = member(founded({1, disk(7)}), kThird);
  EXPECT_TRUE(waits(Obstacle::kOtherCluster, kThird));
  peers_[kThird] = member(state_, kThird);
  at(kThird).disk = disk(7);
  EXPECT_TRUE(waits(Obstacle::kOtherCluster, kThird));
}

TEST(Obstacles, have_distinct_names_and_advice_that_begins_with_the_address) {
  std::set<std::string_view> names;
  for (std::size_t number = 0; number < kObstacles; ++number) {
    const auto obstacle = static_cast<Obstacle>(number);
    EXPECT_TRUE(names.insert(name_of(obstacle)).second);
    EXPECT_TRUE(describe(obstacle, "b:1").starts_with("b:1 "));
    EXPECT_TRUE(describe(obstacle, "b:1").ends_with('.'));
  }
}

// --- renewal -------------------------------------------------------------------------------------

TEST_F(Plan, renews_only_the_replicas_that_a_member_misses) {
  at(kSecond).replicas = {Condition::kVotes, Condition::kMissing, Condition::kLearns};
  State next = state_;
  next.version = 2;
  next.placement[1] = configuration({replica_at(1, 1), replica_at(202, 2), replica_at(3, 3)});
  EXPECT_EQ(decide().next, next);

  know(next);
  at(kSecond).replicas[1] = Condition::kMissing;  // The node has not made the replica yet.
  EXPECT_TRUE(rests());
}

TEST_F(Plan, renews_what_it_can_and_keeps_a_group_that_two_nodes_miss) {
  at(kSecond).replicas[1] = at(kThird).replicas[1] = Condition::kMissing;
  EXPECT_TRUE(waits(Obstacle::kIncomplete, kThird));
  at(kSecond).replicas[2] = Condition::kMissing;
  const State next = decide().next.value();
  EXPECT_EQ(next.placement[1], state_.placement[1]);
  EXPECT_EQ(next.replica_on(raft::GroupId(2), NodeId(2)), raft::ReplicaId(202));
}

TEST_F(Plan, renews_no_replica_while_another_copy_of_its_group_lags) {
  at(kSecond).replicas[1] = Condition::kMissing;
  at(kThird).lagging = {raft::GroupId(1)};
  EXPECT_TRUE(waits(Obstacle::kBehind, kThird));
  at(kThird).lagging = {raft::GroupId(2)};
  EXPECT_EQ(decide().next.value().replica_on(raft::GroupId(1), NodeId(2)), raft::ReplicaId(202));
}

TEST_F(Plan, stores_the_last_level_when_every_member_has_promised_it) {
  at(kFirst).known_level = at(kSecond).known_level = kNewestLevel;
  EXPECT_TRUE(rests());
  at(kFirst).promised_level = at(kSecond).promised_level = kNewestLevel;
  EXPECT_TRUE(waits(Obstacle::kOutdated, kThird));
  at(kThird).known_level = kNewestLevel;
  EXPECT_TRUE(rests());
  at(kThird).promised_level = kNewestLevel;
  EXPECT_EQ(decide().next, with_level_raised());
  const Peer third = std::exchange(peers_[kThird], {});
  EXPECT_TRUE(waits(Obstacle::kSilent, kThird));
  peers_[kThird] = third;
  state_ = with_level_raised();
  EXPECT_TRUE(rests());
}

TEST_F(Plan, rises_only_as_far_as_the_lowest_promise) {
  for (const Address& address : {kFirst, kSecond, kThird}) {
    at(address).known_level = at(address).promised_level = kNewestLevel;
  }
  at(kThird).promised_level = kNewestLevel - 1;
  EXPECT_EQ(decide().next.value().level(), kNewestLevel - 1);
}

TEST_F(Plan, waits_for_an_edge_node_that_has_joined_after_the_promises) {
  State state = with_level_raised();
  state.store_level(kNewestLevel - 1);
  state.last_edge = kFirstEdgeNode;
  state.edges.push_back({kFirstEdgeNode, Place(), disk(9), "edge:1"});
  know(state);
  for (const Address& address : {kFirst, kSecond, kThird}) {
    at(address).known_level = at(address).promised_level = kNewestLevel;
  }
  peers_["edge:1"] = {Contact::kReports,
                      {.disk = disk(9),
                       .node = kFirstEdgeNode,
                       .foundation = state.foundation,
                       .version = state.version,
                       .known_level = kNewestLevel - 1,
                       .is_edge = true}};
  EXPECT_TRUE(waits(Obstacle::kOutdated, "edge:1"));
  at("edge:1").known_level = kNewestLevel;
  EXPECT_EQ(decide().next.value().level(), kNewestLevel);
}

TEST_F(Plan, admits_only_an_applicant_that_knows_the_level) {
  know(with_level_raised());
  peers_[kThird] = applicant(9);
  EXPECT_TRUE(waits(Obstacle::kOutdated, kThird));
  at(kThird).known_level = kNewestLevel;
  EXPECT_EQ(decide().next, with_third_replaced(with_level_raised()));
}

TEST_F(Plan, raises_the_level_once_on_request_but_not_beside_an_outdated_node) {
  at(kSecond).needs_level = true;
  peers_[kThird] = {Contact::kOutdated, {}};
  EXPECT_TRUE(waits(Obstacle::kOutdated, kThird));
  peers_[kThird] = {};
  State next = founded();
  next.version = 2;
  ASSERT_EQ(decide().next, next);
  EXPECT_EQ(next.level(), kChangesLevel);
  state_ = next;
  EXPECT_FALSE(decide().next);
}

// A new state would shut out a node of an earlier version.
TEST_F(Plan, records_a_disk_that_was_unknown_only_when_all_places_report) {
  state_.nodes[1].disk = {};
  for (const Contact contact : {Contact::kSilent, Contact::kRefuses, Contact::kOutdated}) {
    peers_[kThird] = {contact, {}};
    EXPECT_TRUE(rests());
  }
  peers_[kThird] = member(state_, kThird);
  State next = founded();
  next.version = 2;
  EXPECT_EQ(decide().next, next);
}

// --- further nodes -------------------------------------------------------------------------------

class Growth : public Plan {
 protected:
  // The applicant has the disk that `with_added` expects, and hears all members.
  void apply(const Address& address) {
    peers_[address] = applicant(state_.last_node.value() + 11);
    for (const Node& node : state_.nodes) {
      at(address).reached.push_back(node.id);
    }
  }
};

TEST_F(Growth, gives_a_new_node_a_replica_of_each_group_and_no_vote) {
  apply(kFourth);
  EXPECT_EQ(decide().next, with_added(kFourth));
  EXPECT_EQ(decide().next->nodes.back().place, Place(4));
}

TEST_F(Growth, goes_on_beside_a_dead_node_but_not_beside_an_outdated_or_unreached_one) {
  apply(kFourth);
  std::erase(at(kFourth).reached, NodeId(3));
  EXPECT_TRUE(waits(Obstacle::kUnreached, kThird));
  peers_[kThird] = {Contact::kOutdated, {}};
  EXPECT_TRUE(waits(Obstacle::kOutdated, kThird));
  peers_[kThird] = {};
  EXPECT_EQ(decide().next, with_added(kFourth));
}

TEST_F(Growth, takes_no_node_that_lacks_space_or_has_data) {
  apply(kFourth);
  at(kFourth).lacks_space = true;
  EXPECT_TRUE(waits(Obstacle::kLacksSpace, kFourth));
  at(kFourth).has_data = true;
  EXPECT_TRUE(waits(Obstacle::kHasData, kFourth));
  peers_.erase(kFourth);
  peers_[kThird] = applicant(3, state_.foundation);
  at(kThird).has_data = true;
  EXPECT_TRUE(waits(Obstacle::kHasData, kThird));
}

TEST_F(Growth, ends_at_five_nodes) {
  know(with_added(kFifth, with_added(kFourth)));
  know(decide().next.value());  // The votes are spread.
  apply("f:1");
  EXPECT_TRUE(waits(Obstacle::kFull, "f:1"));
}

TEST_F(Growth, gives_a_seed_its_own_place_back) {
  know(first_state({1, disk(2)}, Place(2), kShape));
  apply(kFirst);
  EXPECT_EQ(decide().next.value().nodes.front(), (Node{NodeId(2), Place(1), disk(12), kFirst}));
}

TEST_F(Growth, replaces_no_node_that_has_the_only_vote) {
  know(with_added(kSecond, first_state({1, disk(1)}, Place(1), kShape)));
  peers_[kFirst] = applicant(9);
  EXPECT_TRUE(waits(Obstacle::kOnlyVote, kFirst));
}

// --- reports about another state -----------------------------------------------------------------

// The votes in such a report may be those of replicas that the state has given up since.
TEST_F(Plan, counts_no_votes_of_a_node_that_knows_another_version) {
  know(with_third_replaced());
  peers_[kFirst] = applicant(10);
  EXPECT_TRUE(decide().next);
  at(kSecond).version = 1;
  EXPECT_TRUE(rests());
  at(kSecond).version = 3;
  EXPECT_TRUE(rests());
}

TEST_F(Plan, renews_nothing_for_a_stale_report) {
  know(with_third_replaced());
  at(kSecond).replicas[1] = Condition::kMissing;
  at(kSecond).version = 1;
  EXPECT_TRUE(rests());
}

TEST_F(Plan, does_not_blame_a_member_of_a_newer_state) {
  peers_[kThird] = member(with_third_replaced(), kThird);
  EXPECT_TRUE(rests());
}

}  // namespace
}  // namespace godwit::membership
