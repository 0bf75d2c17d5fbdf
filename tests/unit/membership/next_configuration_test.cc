#include "cluster/membership/voters/next_configuration.h"

#include <gtest/gtest.h>

#include <optional>
#include <set>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

class NextConfiguration : public testing::Test {
 protected:
  // The replica 1 leads. The founders have caught up unless they are `lagging_`.
  [[nodiscard]] LedGroup led(const raft::Configuration& current, bool has_caught_up) const {
    return {current, target_, raft::ReplicaId(1), [this, has_caught_up](raft::ReplicaId replica) {
              return !lagging_.contains(replica.value()) && (replica.value() <= 3 || has_caught_up);
            }};
  }
  [[nodiscard]] std::optional<raft::Configuration> next(const raft::Configuration& current,
                                                        bool has_caught_up) const {
    return next_configuration(led(current, has_caught_up));
  }

  std::set<std::uint64_t> lagging_;
  const raft::Configuration first_ = first_configuration(3);
  const raft::Configuration learning_ = configuration(first_.voters(), {replica_at(9, 4)});
  raft::Configuration target_ =
      configuration({replica_at(1, 1), replica_at(2, 2), replica_at(9, 4)});
};

TEST_F(NextConfiguration, is_none_at_the_target) { EXPECT_EQ(next(target_, true), std::nullopt); }

TEST_F(NextConfiguration, adds_a_new_replica_as_a_learner_first) {
  EXPECT_EQ(next(first_, false), learning_);
  EXPECT_EQ(next(first_, true), learning_);
}

TEST_F(NextConfiguration, gives_the_vote_only_to_a_learner_that_has_caught_up) {
  EXPECT_EQ(next(learning_, false), std::nullopt);
  EXPECT_EQ(next(learning_, true), target_);
}

TEST_F(NextConfiguration, waits_for_the_end_of_a_joint_configuration) {
  EXPECT_EQ(next(learning_.step_towards(target_).value(), true), std::nullopt);
}

TEST_F(NextConfiguration, drops_a_learner_that_was_lost_before_it_voted) {
  EXPECT_EQ(next(configuration(first_.voters(), {replica_at(8, 4)}), true), learning_);
  target_ = first_;
  EXPECT_EQ(next(learning_, false), first_);
}

TEST_F(NextConfiguration, lets_a_new_replica_learn_on_the_node_of_the_one_that_it_replaces) {
  target_ = configuration({replica_at(1, 1), replica_at(2, 2), replica_at(9, 3)});
  EXPECT_EQ(next(first_, false), configuration(first_.voters(), {replica_at(9, 3)}));
}

TEST_F(NextConfiguration, is_left_to_another_leader_if_this_one_loses_its_vote) {
  target_ =
      configuration({replica_at(2, 2), replica_at(3, 3), replica_at(9, 4)}, {replica_at(1, 1)});
  lagging_ = {2};
  EXPECT_EQ(next(learning_, true), std::nullopt);
  EXPECT_EQ(next_leader(led(learning_, true)), raft::ReplicaId(3));
}

TEST_F(NextConfiguration, gives_the_only_voter_a_successor_before_it_goes) {
  const raft::Configuration one = configuration({replica_at(1, 1)}, {replica_at(9, 4)});
  const raft::Configuration both = configuration({replica_at(1, 1), replica_at(9, 4)});
  target_ = configuration({replica_at(9, 4)}, {replica_at(1, 1)});
  EXPECT_EQ(next(one, true), both);
  EXPECT_EQ(next_leader(led(both, true)), raft::ReplicaId(9));
}

TEST_F(NextConfiguration, moves_the_votes_that_can_move_and_keeps_a_voter_that_answers) {
  const std::vector learners{replica_at(8, 4), replica_at(9, 5)};
  target_ = configuration({replica_at(1, 1), learners[0], learners[1]},
                          {replica_at(2, 2), replica_at(3, 3)});
  lagging_ = {2, 8};
  EXPECT_EQ(next(configuration(first_.voters(), learners), true),
            configuration({replica_at(1, 1), replica_at(3, 3), learners[1]},
                          {replica_at(2, 2), learners[0]}));
}

TEST_F(NextConfiguration, never_counts_on_voters_that_do_not_answer) {
  target_ = configuration({replica_at(2, 2)}, {replica_at(1, 1), replica_at(3, 3)});
  lagging_ = {2};
  EXPECT_EQ(next(first_, true), std::nullopt);
}

}  // namespace
}  // namespace godwit::membership
