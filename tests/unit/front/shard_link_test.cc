#include "broker/front/shards/shard_link.h"

#include <gtest/gtest.h>

namespace godwit::front {
namespace {

TEST(ShardLinkTest, lets_all_who_come_during_a_barrier_share_the_next) {
  const FrontSettings settings;
  ShardLink link(settings);
  const std::uint64_t first = link.catch_up();
  const std::uint64_t second = link.catch_up();
  EXPECT_EQ(link.catch_up(), second);
  EXPECT_EQ(link.mail().retained_barriers.size(), 1U);
  EXPECT_FALSE(link.has_reached(first));
  link.caught_up();
  EXPECT_TRUE(link.has_reached(first));
  EXPECT_FALSE(link.has_reached(second));
  link.caught_up();
  EXPECT_TRUE(link.has_reached(second));
  EXPECT_EQ(link.mail().retained_barriers.size(), 2U);
  EXPECT_FALSE(link.has_reached(link.catch_up()));
}

}  // namespace
}  // namespace godwit::front
