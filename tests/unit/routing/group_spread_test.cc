#include "broker/routing/group_spread.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace godwit::routing {
namespace {

std::vector<NodeId> nodes_by_hash(GroupSpread& spread) {
  std::vector<NodeId> all(2'048);
  std::ranges::generate(all,
                        [&, hash = std::uint64_t{0}]() mutable { return spread.choose(hash++); });
  return all;
}

// Node n has n members.
GroupSpread spread_over(std::uint32_t nodes, NodeId self) {
  GroupSpread spread(self);
  for (std::uint32_t node = 1; node <= nodes; ++node) {
    EXPECT_TRUE(spread.set(NodeId(node), node, 0));
  }
  return spread;
}

TEST(GroupSpread, gives_each_member_with_room_one_turn_however_often_it_is_told) {
  GroupSpread spread = spread_over(32, NodeId(7));
  std::vector<NodeId> round(32 * 33 / 2 - 5);
  for (NodeId& node : round) {
    EXPECT_FALSE(spread.set(NodeId(9), 9, 5));
    node = spread.choose({});
  }
  for (std::uint32_t node = 1; node <= 32; ++node) {
    EXPECT_EQ(std::ranges::count(round, NodeId(node)), node == 9 ? 4 : node);
  }
}

TEST(GroupSpread, divides_hashes_by_members_and_alike_at_all_nodes) {
  GroupSpread here = spread_over(4, NodeId(1));
  GroupSpread there = spread_over(4, NodeId(5));
  const std::vector<NodeId> all = nodes_by_hash(here);
  EXPECT_EQ(nodes_by_hash(there), all);
  for (std::uint32_t node = 1; node <= 4; ++node) {
    EXPECT_NEAR(static_cast<double>(std::ranges::count(all, NodeId(node))), 204.8 * node, 60);
  }
}

TEST(GroupSpread, moves_only_the_hashes_of_a_node_without_room) {
  GroupSpread spread = spread_over(4, NodeId(1));
  GroupSpread at_the_full_node = spread_over(4, NodeId(2));
  const std::vector<NodeId> before = nodes_by_hash(spread);
  spread.set(NodeId(2), 2, 1);
  EXPECT_EQ(nodes_by_hash(spread), before);
  spread.set(NodeId(2), 2, 2);
  for (std::size_t hash = 0; hash < before.size(); ++hash) {
    EXPECT_EQ(spread.choose(hash) == before[hash], before[hash] != NodeId(2));
    EXPECT_EQ(at_the_full_node.choose_other(hash), spread.choose(hash));
  }
}

TEST(GroupSpread, hands_on_only_to_another_node_with_room) {
  GroupSpread spread = spread_over(2, NodeId(1));
  for (int i = 0; i < 4; ++i) {
    EXPECT_EQ(spread.choose_other({}), NodeId(2));
  }
  spread.set(NodeId(2), 2, UINT32_MAX);
  EXPECT_FALSE(spread.choose_other({}));
  spread.set(NodeId(1), 1, 1);
  EXPECT_FALSE(spread.choose_other(1));
  EXPECT_NE(spread.choose({}), spread.choose({}));  // New messages still go somewhere.
  EXPECT_TRUE(spread.set(NodeId(1), 0, 0));
  EXPECT_FALSE(spread.set(NodeId(1), 0, 0));
  EXPECT_TRUE(spread.set(NodeId(2), 0, 0));
  EXPECT_TRUE(spread.empty());
}

}  // namespace
}  // namespace godwit::routing
