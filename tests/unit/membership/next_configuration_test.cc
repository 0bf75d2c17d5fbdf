#include "cluster/membership/next_configuration.h"

#include <gtest/gtest.h>

#include <optional>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

class NextConfiguration : public testing::Test {
 protected:
  [[nodiscard]] std::optional<raft::Configuration> next(const raft::Configuration& current,
                                                        bool has_caught_up) const {
    return next_configuration(current, target_, [&](raft::ReplicaId replica) {
      EXPECT_EQ(replica, raft::ReplicaId(9));
      return has_caught_up;
    });
  }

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

}  // namespace
}  // namespace godwit::membership
