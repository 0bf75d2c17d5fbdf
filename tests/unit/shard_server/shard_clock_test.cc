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

TEST_F(ShardClockTest, is_not_put_back_by_what_comes_late) {
  clock_.is_past(wall(10), kClockStart);
  EXPECT_EQ(clock_.at(kClockStart), wall(1000));
  clock_.is_past(wall(1010), kClockStart);
  clock_.is_past(wall(1011), kClockStart + seconds(5));
  EXPECT_EQ(clock_.at(kClockStart + seconds(5)), wall(1015));
}

TEST_F(ShardClockTest, is_put_back_only_as_far_as_it_is_known_to_be_ahead) {
  clock_.was_before(wall(1005), kClockStart + seconds(1));
  EXPECT_EQ(clock_.at(kClockStart + seconds(2)), wall(1002));
  clock_.was_before(wall(10), kClockStart + seconds(2));
  EXPECT_EQ(clock_.at(kClockStart + seconds(5)), wall(13));
}

// The clock does not try to find out whose wall clock is right.
TEST_F(ShardClockTest, begins_once_at_the_time_of_a_leader) {
  clock_.begin_at(wall(10), kClockStart + seconds(1));
  clock_.begin_at(wall(5), kClockStart + seconds(2));
  EXPECT_EQ(clock_.at(kClockStart + seconds(2)), wall(11));
}

TEST_F(ShardClockTest, prefers_a_lease_to_a_time_of_unknown_age) {
  clock_.was_before(wall(1001), kClockStart);
  clock_.begin_at(wall(10), kClockStart);
  EXPECT_EQ(clock_.at(kClockStart), wall(1000));
}

}  // namespace
}  // namespace godwit::shard_server
