// These tests estimate the delay of a peer batch without knowing the sender's clock.
#include "broker/shard_server/peers/delay.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using std::chrono::milliseconds;

TEST(Delay, is_what_a_peer_batch_took_longer_than_the_quickest) {
  Delay delay;
  EXPECT_EQ(delay.hear(milliseconds(7'000), kStart), milliseconds(0));
  EXPECT_EQ(delay.hear(milliseconds(8'000), kStart + milliseconds(1'300)), milliseconds(300));
  EXPECT_EQ(delay.hear(milliseconds(9'000), kStart + milliseconds(1'998)), milliseconds(0));
  EXPECT_EQ(delay.hear(milliseconds(10'000), kStart + milliseconds(3'000)), milliseconds(2));
}

TEST(Delay, is_known_however_long_nothing_came) {
  Delay delay;
  delay.hear(milliseconds(7'000), kStart);
  const Instant late = kStart + std::chrono::minutes(5);
  EXPECT_EQ(delay.hear(milliseconds(8'000), late), std::chrono::minutes(5) - milliseconds(1'000));
  EXPECT_EQ(delay.hear(milliseconds(9'000), late), std::chrono::minutes(5) - milliseconds(2'000));
}

// The clock of a machine that was paused stays behind permanently.
TEST(Delay, forgets_a_way_that_is_no_more) {
  Delay delay;
  delay.hear(milliseconds(0), kStart);
  milliseconds last{};
  for (int second = 1; second <= 61; ++second) {
    last = delay.hear(std::chrono::seconds(second), kStart + std::chrono::seconds(second + 5));
  }
  EXPECT_EQ(last, milliseconds(0));
}

TEST(Delay, is_at_most_what_a_round_trip_has_shown) {
  Delay delay;
  delay.hear(milliseconds(0), kStart);
  const Instant later = kStart + milliseconds(6'000);
  delay.bound(milliseconds(1'000), milliseconds(9'000), later);
  EXPECT_EQ(delay.hear(milliseconds(1'000), later), milliseconds(5'000));
  delay.bound(milliseconds(1'000), milliseconds(200), later);
  EXPECT_EQ(delay.hear(milliseconds(1'000), later), milliseconds(200));
}

}  // namespace
}  // namespace godwit::shard_server
