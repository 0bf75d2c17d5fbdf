#include <gtest/gtest.h>

#include <random>

#include "cluster/membership/membership.h"
#include "tests/unit/membership/spread_model.h"

namespace godwit::membership {
namespace {

// The node under test is the fourth of a spread cluster, and has no replica yet.
class SpreadNodeTest : public testing::Test, private Random {
 protected:
  static constexpr raft::GroupId kGroup{1};
  static constexpr ProcessId kProcess{};

  SpreadNodeTest() {
    model_.start(4, 4);
    model_.step();
    restart();
  }

  void restart() {
    node_.emplace(Self{model_.shape, SpreadModel::address(4), disk(4)},
                  Record{.node = NodeId(4), .state = model_.state}, static_cast<Random&>(*this));
    pass({});
  }
  void pass(Duration time) { node_->see(facts_, now_ += time); }
  void hear(std::uint64_t number) {
    node_->connected(SpreadModel::address(number), kProcess);
    node_->hear(SpreadModel::address(number), kProcess, model_.process(number).report);
    pass({});
  }
  // The next state has this learner on the node, or none.
  void place(raft::ReplicaId replica) {
    raft::Configuration& target = model_.state.placement[kGroup.value()];
    target = replica == raft::ReplicaId() ? configuration(target.voters())
                                          : configuration(target.voters(), {{replica, NodeId(4)}});
    ++model_.state.version;
    node_->learn(model_.state);
  }
  Change write() {
    Change change = node_->take_change().value();
    node_->written();
    for (const raft::GroupId group : change.dropped) {
      facts_.replicas[group.value()] = {};
    }
    for (const raft::GroupId group : change.groups) {
      facts_.replicas[group.value()] = {change.replica, Condition::kLearns};
    }
    pass({});
    return change;
  }
  [[nodiscard]] Peer seen(std::uint64_t number) const {
    return node_->peers().at(SpreadModel::address(number));
  }
  [[nodiscard]] Report own() const { return seen(4).report; }

  SpreadModel model_{4};
  LocalFacts facts_{std::vector<LocalReplica>(5)};
  Instant now_{std::chrono::hours(1)};
  std::optional<Membership> node_;

 private:
  [[nodiscard]] std::uint64_t next_u64() override { return random_(); }
  std::mt19937_64 random_{1};
};

TEST_F(SpreadNodeTest, makes_no_replica_twice_under_one_id) {
  const raft::ReplicaId first = own().spare;
  place(first);
  EXPECT_EQ(write().groups, std::vector{kGroup});
  place({});
  EXPECT_EQ(write().dropped, std::vector{kGroup});
  EXPECT_EQ(own().replicas[1], Condition::kAbsent);
  EXPECT_FALSE(node_->take_change());
  place(first);
  EXPECT_TRUE(write().groups.empty());
  EXPECT_EQ(own().replicas[1], Condition::kMissing);
  place(own().spare);
  EXPECT_NE(write().replica, first);
}

TEST_F(SpreadNodeTest, keeps_its_replica_if_it_skips_the_state_without_it) {
  place(own().spare);
  write();
  place({});
  place(own().spare);
  const Change change = write();
  EXPECT_TRUE(change.groups.empty() && change.dropped.empty());
}

TEST_F(SpreadNodeTest, drops_a_damaged_replica_too) {
  place(raft::ReplicaId(77));
  restart();
  place({});
  EXPECT_EQ(write().dropped, std::vector{kGroup});
}

TEST_F(SpreadNodeTest, takes_nothing_for_a_while_after_a_copy_did_not_fit) {
  place(own().spare);
  facts_.lacks_space = true;
  write();
  place({});
  facts_.lacks_space = false;
  write();
  EXPECT_TRUE(own().lacks_space);
  pass(node_->self().patience);
  EXPECT_FALSE(own().lacks_space);
}

TEST_F(SpreadNodeTest, does_not_count_the_time_in_which_it_is_cut_off) {
  pass(node_->self().recopy_patience);
  hear(1);
  hear(2);
  EXPECT_FALSE(seen(3).is_lost);
  pass(node_->self().recopy_patience);
  EXPECT_TRUE(seen(3).is_lost);
  hear(3);
  EXPECT_FALSE(seen(3).is_lost);
}

TEST_F(SpreadNodeTest, plans_no_move_right_after_a_change_of_the_ring) {
  hear(1);
  hear(2);
  EXPECT_FALSE(node_->decide().next);
  pass(Membership::kRingPause);
  EXPECT_TRUE(node_->decide().next);
}

TEST_F(SpreadNodeTest, passes_a_state_on_only_to_a_member_that_stays_behind) {
  hear(1);
  place({});
  write();
  EXPECT_FALSE(node_->take_reports(now_).at(0).second.state);
  pass(Links::kStateInterval);
  EXPECT_TRUE(node_->take_reports(now_).at(0).second.state);
  EXPECT_TRUE(node_->take_reports(now_).empty());
}

TEST_F(SpreadNodeTest, asks_for_several_removals_in_turn) {
  node_->ask_for({NodeId(2)}, now_);
  node_->ask_for({NodeId(3)}, now_);
  EXPECT_EQ(own().removal, Removal{NodeId(2)});
  model_.retire(2);
  node_->learn(model_.state);
  pass({});
  EXPECT_EQ(own().removal, Removal{NodeId(3)});
}

}  // namespace
}  // namespace godwit::membership
