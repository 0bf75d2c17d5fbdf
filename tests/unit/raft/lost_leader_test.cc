// A follower whose connection to the leader has ended elects sooner, but never within its lease.
#include <gtest/gtest.h>

#include "tests/unit/raft/replica_kit.h"

namespace godwit::raft {
namespace {

using std::chrono::milliseconds;

class LostLeader : public testing::Test {
 protected:
  static constexpr Options kOptions{.lost_leader_percent = 60};

  LostLeader() {
    for (ReplicaKit* kit : {&second_, &third_}) {
      EXPECT_TRUE(kit->step(1, 1, Heartbeat{}));
      kit->raft->lost(ReplicaId(1), kit->now);
    }
  }
  static Duration stands_after(ReplicaKit& kit) { return kit.raft->next_deadline() - kit.now; }
  // Returns whether `second_` takes note of a candidate of the next term.
  bool votes() {
    EXPECT_TRUE(second_.step(3, 2, VoteRequest{}));
    return second_.raft->term() == Term(2);
  }

  ReplicaKit second_{2, {1, 2, 3}, kOptions};
  ReplicaKit third_{3, {1, 2, 3}, kOptions};
};

TEST_F(LostLeader, is_followed_by_the_voters_one_after_the_other) {
  EXPECT_GT(stands_after(third_), milliseconds(600));
  EXPECT_EQ(stands_after(second_), stands_after(third_) + milliseconds(125));
  EXPECT_LT(stands_after(second_), milliseconds(800));
}

TEST_F(LostLeader, has_no_lease_any_more_when_the_first_vote_is_given) {
  ReplicaKit leader(1, {1, 2, 3}, kOptions);
  ASSERT_TRUE(leader.lead({2}));
  leader.pass(kOptions.heartbeat_interval);
  leader.answer_round({2});
  EXPECT_EQ(leader.raft->lease_until(), leader.now + milliseconds(540));

  second_.now += milliseconds(600) - Duration(1);
  EXPECT_FALSE(votes());
  second_.now += Duration(1);
  EXPECT_TRUE(votes());
}

TEST_F(LostLeader, may_have_left_messages_behind) {
  const Duration before = stands_after(second_);
  second_.pass(milliseconds(20));
  EXPECT_TRUE(second_.step(1, 1, Heartbeat{}));
  EXPECT_EQ(stands_after(second_), before);
}

TEST_F(LostLeader, gets_the_usual_time_again_if_it_is_back) {
  for (int beat = 0; beat < 8; ++beat) {
    second_.pass(milliseconds(250));
    ASSERT_EQ(second_.role(), RoleName::kFollower);
    EXPECT_TRUE(second_.step(1, 1, Heartbeat{}));
  }
  EXPECT_EQ(stands_after(second_), kOptions.election_timeout_min);
}

TEST_F(LostLeader, does_not_shorten_the_time_of_the_next_one) {
  EXPECT_TRUE(second_.step(3, 2, Heartbeat{}));
  second_.raft->lost(ReplicaId(1), second_.now);
  EXPECT_EQ(stands_after(second_), kOptions.election_timeout_min);
}

}  // namespace
}  // namespace godwit::raft
