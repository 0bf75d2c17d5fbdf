// At level 1 a node may return with 0.1.0, which ignores the verdicts in entries (ADR 0076).
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server {
namespace {

constexpr int kRoundsToRest = 500;

// With a limit on the expiry, the Attach of each process has a verdict.
ServerCluster at_level_1(bool has_verdicts) {
  ServerLimits limits;
  limits.session_expiry_seconds_max = has_verdicts ? 3'600 : UINT32_MAX;
  return {1, limits, [](const records::Answer&) {}, /*serial=*/0};
}

void restart(ServerCluster& cluster, std::size_t node) {
  cluster.crash(node, SIZE_MAX);
  cluster.start(node);
}

class Verdicts : public testing::TestWithParam<bool> {
 protected:
  Verdicts() { cluster_.rounds(kRoundsToRest); }

  ServerCluster cluster_ = at_level_1(GetParam());
};

TEST_P(Verdicts, reach_a_node_that_was_rolled_back_only_in_a_snapshot) {
  ASSERT_EQ(cluster_.server(0).shards().identity().level, membership::kFirstLevel);
  cluster_.network().roll_back_in_turns(2);
  cluster_.crash(2, SIZE_MAX);
  restart(cluster_, 0);
  ASSERT_TRUE(cluster_.until([&] { return cluster_.server(0).is_ready(); }));
  cluster_.start(2);
  ASSERT_TRUE(cluster_.until([&] { return cluster_.server(2).is_ready() && cluster_.agree(); }));
  EXPECT_EQ(cluster_.metric(2, "godwit_snapshots_installed_total") > 0, GetParam());
  EXPECT_EQ(cluster_.network().problem(), "");
  EXPECT_EQ(cluster_.compare_all(), "");
}

TEST_P(Verdicts, are_saved_sooner_than_other_entries) {
  const ShardId shard;
  const std::size_t leader = cluster_.leader(shard).value();
  const ShardReplica& replica = cluster_.server(leader).shards().replica(shard);
  const raft::LogIndex before = replica.saved_index();
  restart(cluster_, (leader + 1) % kNodes);
  ASSERT_TRUE(cluster_.until([&] { return replica.applied() > before; }));
  cluster_.rounds(10);
  EXPECT_EQ(replica.saved_index() > before, GetParam());
}

TEST_P(Verdicts, are_applied_by_a_follower_before_the_next_heartbeat) {
  const ShardId shard;
  const std::size_t leader = cluster_.leader(shard).value();
  const auto applied = [&](std::size_t node) {
    return cluster_.server(node % kNodes).shards().replica(shard).applied();
  };
  int slowest = 0;
  for (int shift = 0; shift < 5; ++shift) {  // The heartbeat comes at another time in each turn.
    cluster_.rounds(kRoundsToRest + 3 * shift);
    const raft::LogIndex before = applied(leader);
    restart(cluster_, (leader + 1) % kNodes);
    ASSERT_TRUE(cluster_.until([&] { return applied(leader) > before; }));
    int rounds = 0;
    for (; applied(leader + 2) == before && rounds < kRoundsToRest; ++rounds) {
      cluster_.round();
    }
    slowest = std::max(slowest, rounds);
  }
  EXPECT_EQ(slowest <= 2, GetParam()) << slowest;
}

INSTANTIATE_TEST_SUITE_P(WithAndWithout, Verdicts, testing::Bool());

}  // namespace
}  // namespace godwit::shard_server
