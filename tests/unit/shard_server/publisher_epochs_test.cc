// These tests cover late messages that a client sent before it moved to another node (P-22).
#include "broker/shard_server/peers/publisher_epochs.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using records::Epoch;

TEST(PublisherEpochs, are_heard_until_they_speak_elsewhere) {
  PublisherEpochs epochs;
  EXPECT_TRUE(epochs.hear(1, Epoch(5), kStart));
  EXPECT_TRUE(epochs.hear(2, Epoch(4), kStart));
  EXPECT_TRUE(epochs.hear(1, Epoch(5), kStart));
  EXPECT_TRUE(epochs.hear(1, Epoch(6), kStart));
  EXPECT_FALSE(epochs.hear(1, Epoch(5), kStart));
  EXPECT_TRUE(epochs.hear(2, Epoch(4), kStart));
}

TEST(PublisherEpochs, are_remembered_for_half_a_minute_at_least) {
  for (int second = 0; second < 60; ++second) {
    PublisherEpochs epochs;
    EXPECT_TRUE(epochs.hear(2, Epoch(1), kStart));
    const Instant spoke = kStart + std::chrono::seconds(second);
    EXPECT_TRUE(epochs.hear(1, Epoch(6), spoke));
    EXPECT_TRUE(epochs.hear(2, Epoch(1), spoke + std::chrono::seconds(15)));
    EXPECT_FALSE(epochs.hear(1, Epoch(5), spoke + std::chrono::seconds(29))) << second;
  }
}

}  // namespace
}  // namespace godwit::shard_server
