#include "broker/records/commands/cutoff.h"

#include <gtest/gtest.h>

namespace godwit::records {
namespace {

TEST(CutoffTable, keeps_the_highest_of_each_number_and_sums_them_by_node) {
  const NodeId node(1);
  CutoffTable table;
  EXPECT_TRUE(table.raise({node, ShardId(0), Epoch(100), Epoch(10), 2}));
  EXPECT_TRUE(table.raise({node, ShardId(0), Epoch(50), Epoch(30), 1}));
  EXPECT_FALSE(table.raise({node, ShardId(0), Epoch(100), Epoch(20), 2}));
  EXPECT_EQ(table.of(node), (Cutoffs{Cutoff{node, ShardId(0), Epoch(100), Epoch(30), 2}}));
  table.raise({node, ShardId(1), Epoch(1000)});
  table.raise({NodeId(2), ShardId(0), Epoch(7)});
  EXPECT_EQ(table.sum_of(node), 1132U);
  table.forget(node);
  EXPECT_EQ(table.sum_of(node), 0U);
  EXPECT_EQ(table.sum_of(NodeId(2)), 7U);
}

TEST(CutoffTable, tells_each_cursor_of_a_rise_once) {
  const Cutoff first{NodeId(1), ShardId(0), Epoch(5)};
  const Cutoff second{NodeId(1), ShardId(1), Epoch(6)};
  CutoffTable table;
  std::uint64_t early = 0;
  std::uint64_t late = 0;
  table.raise(first);
  EXPECT_EQ(table.take_news(early), Cutoffs{first});
  table.raise(second);
  table.raise(first);
  EXPECT_EQ(table.take_news(early), Cutoffs{second});
  EXPECT_TRUE(table.take_news(early).empty());
  EXPECT_EQ(table.take_news(late), (Cutoffs{first, second}));
}

TEST(Cutoff, covers_lower_epochs_of_clients_only) {
  const Cutoff cutoff{.connections = Epoch(5), .registered = Epoch(9)};
  EXPECT_FALSE(cutoff.covers({}));
  EXPECT_TRUE(cutoff.covers({.epoch = Epoch(4)}));
  EXPECT_FALSE(cutoff.covers({.epoch = Epoch(5)}));
  EXPECT_TRUE(cutoff.covers({.is_registered = true, .epoch = Epoch(8)}));
  EXPECT_FALSE(cutoff.covers({.is_registered = true, .epoch = Epoch(9)}));
}

}  // namespace
}  // namespace godwit::records
