#include "broker/shard_server/replica/shard_clock.h"

#include <gtest/gtest.h>

namespace godwit::shard_server {
namespace {

using std::chrono::seconds;

constexpr Instant kClockStart{seconds(100)};

records::ShardTime wall(int at_seconds) {
  return records::from_milliseconds(static_cast<std::uint64_t>(at_seconds) * 1000);
}

// P-14.
class ShardClockTest : public testing::Test {
 protected:
  ShardClock clock_{wall(1000), kClockStart};
};

TEST_F(ShardClockTest, goes_on_by_itself) {
  EXPECT_EQ(clock_.at(kClockStart + seconds(5)), wall(1005));
  EXPECT_EQ(clock_.when(wall(1005)), kClockStart + seconds(5));
  EXPECT_EQ(clock_.when(wall(900)), kClockStart);
}

// The clock does not try to find out whose wall clock is right.
TEST_F(ShardClockTest, believes_the_first_leader_that_it_hears) {
  clock_.hear(wall(10), kClockStart + seconds(1));
  EXPECT_EQ(clock_.at(kClockStart + seconds(2)), wall(11));
}

TEST_F(ShardClockTest, is_not_put_back_by_what_comes_late) {
  clock_.hear(wall(1010), kClockStart);
  clock_.hear(wall(1011), kClockStart + seconds(5));
  EXPECT_EQ(clock_.at(kClockStart + seconds(5)), wall(1015));
  clock_.hear(wall(1020), kClockStart + seconds(6));
  EXPECT_EQ(clock_.at(kClockStart + seconds(6)), wall(1020));
}

TEST_F(ShardClockTest, takes_nothing_back_that_was_told) {
  clock_.lead(wall(2000), kClockStart + seconds(1));
  EXPECT_EQ(clock_.at(kClockStart + seconds(2)), wall(2001));
  clock_.lead(wall(1500), kClockStart + seconds(3));
  EXPECT_EQ(clock_.at(kClockStart + seconds(3)), wall(2002));
}

}  // namespace
}  // namespace godwit::shard_server
