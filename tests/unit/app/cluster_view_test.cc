// These tests check what the admin interface learns from the gossip between nodes.
#include "broker/app/node/shards/cluster_view.h"

#include <gtest/gtest.h>

namespace godwit::app {
namespace {

class ClusterViewTest : public testing::Test {
 protected:
  static constexpr Instant kLost{std::chrono::hours(1)};
  static constexpr Instant kLater = kLost + std::chrono::seconds(10);

  ClusterViewTest() {
    gossip_.add(NodeId(2));
    gossip_.add(NodeId(3));
  }
  void hear_third(Instant now, bool lacks_space = false) {
    gossip_.hear({.node = NodeId(3),
                  .version = ++version_,
                  .reached = {NodeId(2)},
                  .lacks_space = lacks_space,
                  .clients = 7,
                  .shards_led = 21},
                 now);
  }
  [[nodiscard]] admin::ClusterNode third() const {
    return describe_nodes(gossip_, {"a:1", "b:1", "c:1"}, kLater).at(2);
  }

  shard_server::Gossip gossip_{NodeId(1)};
  std::uint64_t version_ = 0;
};

TEST_F(ClusterViewTest, has_no_figures_of_a_node_that_is_down) {
  hear_third(kLost);
  gossip_.see(NodeId(3), false, kLost);
  EXPECT_EQ(third().state, "down");
  EXPECT_EQ(third().address, "c:1");
  EXPECT_EQ(third().clients, 0U);
  EXPECT_EQ(third().shards_led, 0U);
  EXPECT_TRUE(third().reaches.empty());
}

TEST_F(ClusterViewTest, has_the_figures_of_a_node_that_only_others_reach) {
  gossip_.see(NodeId(3), false, kLost);
  hear_third(kLater);
  EXPECT_EQ(third().state, "unreachable");
  EXPECT_EQ(third().clients, 7U);
  EXPECT_EQ(third().shards_led, 21U);
  EXPECT_EQ(third().reaches, std::vector<std::uint64_t>{2});
}

TEST_F(ClusterViewTest, others_have_space_only_if_they_are_a_majority_that_runs) {
  gossip_.say({.lacks_space = true});
  hear_third(kLost);
  EXPECT_TRUE(gossip_.others_have_space(kLost));
  hear_third(kLost, true);
  EXPECT_FALSE(gossip_.others_have_space(kLost));
  hear_third(kLost);
  gossip_.see(NodeId(3), false, kLost);
  EXPECT_FALSE(gossip_.others_have_space(kLater));
  EXPECT_FALSE(ClusterView(ClusterPlan()).others_have_space());
}

}  // namespace
}  // namespace godwit::app
