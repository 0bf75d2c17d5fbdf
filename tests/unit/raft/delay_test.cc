// A replica whose node says that it is late gets more time, and no more than Options::delay_max.
#include <gtest/gtest.h>

#include "tests/unit/raft/replica_kit.h"

namespace godwit::raft {
namespace {

constexpr Duration kNoteInterval = std::chrono::milliseconds(100);

// Returns for how long the replica keeps its role while `late` says that it is late.
Duration role_lasts(ReplicaKit& kit, std::uint64_t late) {
  const Instant began = kit.now;
  for (const RoleName role = kit.role(); kit.role() == role; kit.pass(kNoteInterval)) {
    kit.raft->delayed(ReplicaId(late), kit.now);
  }
  return kit.now - began;
}

class DelayedLeader : public testing::Test {
 protected:
  DelayedLeader() { EXPECT_TRUE(follower_.step(1, 1, Heartbeat{})); }
  ReplicaKit follower_{2, {1, 2, 3}};
};

TEST_F(DelayedLeader, is_waited_for_up_to_the_limit) {
  EXPECT_EQ(role_lasts(follower_, 1), Options().delay_max);
}

TEST_F(DelayedLeader, is_not_excused_by_another_node) {
  EXPECT_EQ(role_lasts(follower_, 3), Options().election_timeout_min);
}

// A node that has restarted is busy with its log, and leads nothing.
TEST_F(DelayedLeader, is_not_waited_for_after_its_connection_was_lost) {
  follower_.raft->unreachable(ReplicaId(1));
  EXPECT_EQ(role_lasts(follower_, 1), Options().election_timeout_min);
}

TEST(DelayedQuorum, is_waited_for_up_to_the_limit) {
  ReplicaKit kit(1, {1, 2, 3});
  ASSERT_TRUE(kit.lead({2}));
  EXPECT_EQ(role_lasts(kit, 2), Options().delay_max);
}

TEST(DelayedQuorum, gives_the_leader_no_longer_lease) {
  ReplicaKit kit(1, {1, 2, 3});
  ASSERT_TRUE(kit.lead({2}));
  kit.pass(kNoteInterval);
  kit.answer_round({2});
  const auto lease = kit.raft->lease_until();
  ASSERT_TRUE(lease);
  kit.raft->delayed(ReplicaId(2), kit.now + std::chrono::milliseconds(800));
  EXPECT_EQ(kit.raft->lease_until(), lease);
}

}  // namespace
}  // namespace godwit::raft
