// What a client said before it went to another node, and comes late (P-22).
#include "broker/shard_server/speakers.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using records::Epoch;

TEST(Speakers, are_heard_until_they_speak_elsewhere) {
  Speakers speakers;
  EXPECT_TRUE(speakers.hear(1, Epoch(5), kStart));
  EXPECT_TRUE(speakers.hear(2, Epoch(4), kStart));
  EXPECT_TRUE(speakers.hear(1, Epoch(5), kStart));
  EXPECT_TRUE(speakers.hear(1, Epoch(6), kStart));
  EXPECT_FALSE(speakers.hear(1, Epoch(5), kStart));
  EXPECT_TRUE(speakers.hear(2, Epoch(4), kStart));
}

TEST(Speakers, are_remembered_for_half_a_minute_at_least) {
  for (int second = 0; second < 60; ++second) {
    Speakers speakers;
    EXPECT_TRUE(speakers.hear(2, Epoch(1), kStart));
    const Instant spoke = kStart + std::chrono::seconds(second);
    EXPECT_TRUE(speakers.hear(1, Epoch(6), spoke));
    EXPECT_TRUE(speakers.hear(2, Epoch(1), spoke + std::chrono::seconds(15)));
    EXPECT_FALSE(speakers.hear(1, Epoch(5), spoke + std::chrono::seconds(29))) << second;
  }
}

}  // namespace
}  // namespace godwit::shard_server
