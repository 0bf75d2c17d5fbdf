#include "broker/shard_server/peers/gossip.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr NodeId kSelf{1};
constexpr NodeId kOtherNode{2};
constexpr NodeId kThird{3};

class GossipTest : public testing::Test {
 protected:
  GossipTest() {
    gossip_.add(kOtherNode);
    gossip_.add(kThird);
    hear(kOtherNode, 1, {kSelf, kThird});
    hear(kThird, 1, {kSelf, kOtherNode});
  }

  bool hear(NodeId node, std::uint64_t version, std::vector<NodeId> reached,
            Duration after = Duration()) {
    return gossip_.hear({.node = node, .version = version, .reached = std::move(reached)},
                        kStart + after);
  }
  [[nodiscard]] const std::vector<NodeId>& reached_by(NodeId node) const {
    return gossip_.members().at(node).status.reached;
  }

  Gossip gossip_{kSelf};
};

TEST_F(GossipTest, takes_what_is_newer_whoever_brings_it) {
  EXPECT_TRUE(hear(kOtherNode, 3, {}));
  EXPECT_FALSE(hear(kOtherNode, 2, {kSelf}));
  EXPECT_FALSE(hear(kOtherNode, 3, {kSelf}));
  EXPECT_TRUE(reached_by(kOtherNode).empty());
}

TEST_F(GossipTest, hears_nothing_of_strangers) {
  EXPECT_FALSE(hear(NodeId(4), 1, {}));
  EXPECT_EQ(gossip_.members().size(), 3U);
}

TEST_F(GossipTest, goes_on_where_the_last_process_of_this_node_ended) {
  gossip_.say({.clients = 1});
  EXPECT_FALSE(hear(kSelf, 500, {}));
  gossip_.say({.clients = 2});
  const records::NodeStatus ours = gossip_.told().front();
  EXPECT_EQ(ours.version, 501U);
  EXPECT_EQ(ours.clients, 2U);
}

TEST_F(GossipTest, passes_on_what_it_has_heard) {
  EXPECT_EQ(gossip_.told().size(), 2U);  // This node has no status yet.
  gossip_.say({});
  EXPECT_EQ(gossip_.told().size(), 3U);
}

TEST_F(GossipTest, misses_nobody_if_all_are_reached) {
  EXPECT_FALSE(gossip_.misses_somebody(kStart + hours(1)));
  EXPECT_TRUE(gossip_.is_complete(kOtherNode, kStart));
  EXPECT_TRUE(gossip_.is_complete(kThird, kStart));
}

TEST_F(GossipTest, misses_a_node_of_which_others_bring_news) {
  gossip_.see(kOtherNode, false, kStart);
  hear(kThird, 2, {kSelf, kOtherNode}, seconds(2));
  hear(kOtherNode, 2, {kThird}, seconds(2));
  EXPECT_FALSE(gossip_.misses_somebody(kStart + milliseconds(2'900)));
  EXPECT_TRUE(gossip_.misses_somebody(kStart + seconds(3)));
  EXPECT_TRUE(gossip_.is_complete(kThird, kStart + seconds(3)));
  EXPECT_FALSE(gossip_.is_complete(kOtherNode, kStart + seconds(3)));
  EXPECT_EQ(gossip_.way_to(kOtherNode), kThird);

  gossip_.see(kOtherNode, true, kStart + seconds(4));
  EXPECT_FALSE(gossip_.misses_somebody(kStart + seconds(9)));
}

// The other nodes pass on the dead node's last status for one more second.
TEST_F(GossipTest, does_not_miss_a_dead_node) {
  gossip_.see(kOtherNode, false, kStart);
  hear(kOtherNode, 2, {kSelf, kThird}, seconds(1));
  hear(kThird, 2, {kSelf}, seconds(2));
  for (const seconds after : {seconds(3), seconds(4), seconds(1'000)}) {
    EXPECT_FALSE(gossip_.misses_somebody(kStart + after));
    EXPECT_TRUE(gossip_.is_complete(kThird, kStart + after));
  }
  EXPECT_EQ(gossip_.way_to(kOtherNode), std::nullopt);
}

TEST_F(GossipTest, forgets_in_seconds_a_missed_node_that_dies) {
  gossip_.see(kOtherNode, false, kStart);
  hear(kOtherNode, 2, {kThird}, seconds(10));
  EXPECT_TRUE(gossip_.misses_somebody(kStart + seconds(12)));
  EXPECT_FALSE(gossip_.misses_somebody(kStart + seconds(13)));
}

// P-6: one full disk of three does not matter while the other two nodes are up.
TEST_F(GossipTest, is_full_if_no_majority_has_space) {
  const auto lack_space = [&](NodeId node, std::uint64_t version, bool lacks) {
    gossip_.hear({.node = node, .version = version, .lacks_space = lacks}, kStart);
  };
  lack_space(kOtherNode, 2, true);
  EXPECT_FALSE(gossip_.is_full(kStart));
  lack_space(kThird, 2, true);
  EXPECT_TRUE(gossip_.is_full(kStart));
  lack_space(kThird, 3, false);
  EXPECT_FALSE(gossip_.is_full(kStart));
  gossip_.see(kThird, false, kStart);
  EXPECT_TRUE(gossip_.is_full(kStart + seconds(4)));
  lack_space(kOtherNode, 3, false);
  EXPECT_FALSE(gossip_.is_full(kStart + seconds(4)));
}

// This node reaches both others, and neither of them may get its shards back.
TEST_F(GossipTest, is_not_complete_where_one_of_the_others_is_missed) {
  hear(kOtherNode, 2, {kSelf});
  hear(kThird, 2, {kSelf});
  EXPECT_FALSE(gossip_.misses_somebody(kStart + hours(1)));
  EXPECT_FALSE(gossip_.is_complete(kOtherNode, kStart));
  EXPECT_FALSE(gossip_.is_complete(kThird, kStart));
}

TEST(GossipOfFive, counts_only_the_space_of_nodes_that_vote_together) {
  Gossip gossip(NodeId(1));
  for (std::uint64_t node = 2; node <= 5; ++node) {
    gossip.add(NodeId(node));
    gossip.hear({.node = NodeId(node), .version = 1, .lacks_space = node >= 4}, Instant());
  }
  gossip.set_voters({{NodeId(1), NodeId(2), NodeId(4)}, {NodeId(2), NodeId(3), NodeId(5)}});
  EXPECT_FALSE(gossip.is_full(Instant()));
  gossip.set_voters({{NodeId(1), NodeId(2), NodeId(3)}, {NodeId(1), NodeId(4), NodeId(5)}});
  EXPECT_TRUE(gossip.is_full(Instant()));
}

TEST(Statuses, of_a_new_process_count_from_the_first_one) {
  Gossip hearer(NodeId(1));
  hearer.add(NodeId(2));
  for (const std::uint64_t started_ms : {1'000U, 2'000U}) {
    Gossip process(NodeId(2));
    process.say({.started_ms = started_ms});
    EXPECT_TRUE(hearer.hear(process.told().at(0), Instant()));
  }
}

}  // namespace
}  // namespace godwit::shard_server
