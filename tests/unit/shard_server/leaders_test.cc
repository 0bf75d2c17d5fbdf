// These tests check which node leads which shard.
#include <gtest/gtest.h>

#include <set>

#include "tests/testkit/server_cluster.h"
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

class LeadersTest : public testing::Test {
 protected:
  // Returns the nodes that lead at least one shard.
  std::set<std::size_t> leaders() {
    std::set<std::size_t> all;
    for (std::uint16_t shard = 0; shard < kShards; ++shard) {
      if (const auto leader = cluster_.leader(ShardId(shard))) {
        all.insert(*leader);
      }
    }
    return all;
  }

  ServerCluster cluster_{1, {}, [](const records::Answer&) {}};
};

TEST_F(LeadersTest, are_spread_over_all_nodes) {
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_EQ(leaders().size(), kNodes);
}

TEST_F(LeadersTest, stay_where_they_are_while_a_node_is_away) {
  cluster_.crash(2, 0);
  cluster_.rounds(kRoundsOfTenSeconds);
  const std::set<std::size_t> found = leaders();
  EXPECT_FALSE(found.contains(2));
  cluster_.start(2);
  cluster_.rounds(2 * kRoundsOfTenSeconds);
  EXPECT_EQ(leaders().size(), kNodes);
}

TEST_F(LeadersTest, are_elected_within_a_second_of_a_crash) {
  cluster_.rounds(kRoundsOfTenSeconds);
  ASSERT_EQ(cluster_.leader(ShardId(2)), 2U);
  cluster_.crash(2, 0);
  cluster_.rounds(kRoundsOfTenSeconds / 10 - 1);
  EXPECT_TRUE(cluster_.leader(ShardId(2)));
}

TEST_F(LeadersTest, go_elsewhere_before_a_node_stops) {
  cluster_.rounds(kRoundsOfTenSeconds);
  ASSERT_TRUE(leaders().contains(0));
  cluster_.server(0).leave();
  EXPECT_TRUE(cluster_.until([&] { return cluster_.server(0).is_idle(); }));
  EXPECT_FALSE(leaders().contains(0));
}

// P-7: the new leader of the dead node's shard knows the length of its lease too.
TEST(Leaders, end_an_attachment_a_tenth_after_its_short_lease) {
  ServerCluster cluster(1, {.lease = std::chrono::seconds(2)}, [](const records::Answer&) {});
  cluster.rounds(kRoundsOfTenSeconds);
  const Instant crashed = cluster.now();
  cluster.crash(2, 0);
  for (const ShardId shard : {ShardId(0), ShardId(2)}) {
    const shard::Lanes& lanes = cluster.server(0).shards().replica(shard).shard().lanes();
    ASSERT_TRUE(cluster.until([&] { return !lanes.is_attached(NodeId(3)); }));
    EXPECT_GT(cluster.now() - crashed, std::chrono::milliseconds(1'700));
    EXPECT_LT(cluster.now() - crashed, std::chrono::milliseconds(3'600));
    EXPECT_TRUE(lanes.is_attached(NodeId(2)));
  }
}

// The two stopping nodes do not transfer leadership to each other.
TEST_F(LeadersTest, go_to_the_third_if_two_stop_at_once) {
  cluster_.rounds(kRoundsOfTenSeconds);
  cluster_.server(0).leave();
  cluster_.server(1).leave();
  EXPECT_TRUE(
      cluster_.until([&] { return cluster_.server(0).is_idle() && cluster_.server(1).is_idle(); }));
  EXPECT_EQ(leaders(), std::set<std::size_t>{2});
}

// A leader cannot answer before it has written, but its heartbeats need no disk. So no other node
// would start an election.
TEST_F(LeadersTest, go_elsewhere_while_a_disk_hangs) {
  cluster_.rounds(kRoundsOfTenSeconds);
  ASSERT_TRUE(leaders().contains(0));
  cluster_.hang_disk(0, true);
  cluster_.server(0).request({ThreadIndex(0), ShardId(0), records::Token(1),
                              records::Open{.client_id = "a", .receive_maximum = 1}});
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_FALSE(leaders().contains(0));
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_FALSE(leaders().contains(0));
  cluster_.hang_disk(0, false);
  cluster_.rounds(2 * kRoundsOfTenSeconds);
  EXPECT_EQ(leaders().size(), kNodes);
}

// A node that restarts learns from that leader alone whether its replica of the group votes.
TEST_F(LeadersTest, of_the_meta_group_go_to_a_node_that_reaches_all) {
  const auto leads = [&](std::size_t node) {
    return cluster_.server(node).shards().driver().find(membership::kMetaGroup)->leader() !=
           nullptr;
  };
  cluster_.rounds(kRoundsOfTenSeconds);
  std::size_t first = 0;
  while (first < kNodes && !leads(first)) {
    ++first;
  }
  ASSERT_LT(first, kNodes);
  cluster_.cut(first, (first + 1) % kNodes);
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_TRUE(leads((first + 2) % kNodes));
}

// Followers learn of a commit only with the next message, while all others are told at once.
TEST_F(LeadersTest, tell_others_soon_what_was_committed) {
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_TRUE(cluster_.until([&] { return cluster_.agree(); }));
}

TEST_F(LeadersTest, change_without_making_a_node_unready) {
  cluster_.rounds(kRoundsOfTenSeconds);
  // Readiness is judged every fifth round, so the changes are tried at five offsets.
  for (int offset = 0; offset < 5; ++offset) {
    cluster_.crash(2, 0);
    for (int round = 0; round < 3 * kRoundsOfTenSeconds + offset; ++round) {
      if (round == kRoundsOfTenSeconds) {
        cluster_.start(2);
      }
      cluster_.round();
      ASSERT_TRUE(cluster_.server(0).is_ready() && cluster_.server(1).is_ready())
          << offset << ' ' << round;
    }
    ASSERT_EQ(leaders().size(), kNodes);
  }
}

TEST_F(LeadersTest, that_are_missing_for_long_make_a_node_unready) {
  cluster_.rounds(kRoundsOfTenSeconds);
  cluster_.cut_off(0, true);
  cluster_.rounds(kRoundsOfTenSeconds * 3 / 10);
  EXPECT_FALSE(cluster_.server(0).is_ready());
}

}  // namespace
}  // namespace godwit::shard_server
