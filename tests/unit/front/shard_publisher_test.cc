#include "broker/front/shards/shard_publisher.h"

#include <gtest/gtest.h>

namespace godwit::front {
namespace {

// A QoS 0 publish has no acknowledgement, so nothing else would slow its client to the disk's pace.
TEST(ShardPublisher, holds_back_who_publishes_more_than_can_be_kept) {
  FrontSettings settings;
  settings.shards.count = 1;
  ShardLink link(settings);
  PendingRetained pending;
  ShardPublisher publisher(settings, link, pending);
  Connection connection;
  mqtt::Publish publish;
  publish.retain = true;
  const std::string payload(std::size_t{1} << 20U, 'x');
  publish.payload = as_bytes(payload);
  std::uint64_t number = 0;  // Number of the last message in flight.
  while (!connection.waits_for_retained && number < 100) {
    ++number;
    const std::string topic = "t/" + std::to_string(number);
    publish.topic = mqtt::TopicName::from_checked(topic);
    publisher.send(publish, {.retained = &publish}, {});
    publisher.hold_back_if_much(connection, publish);
  }
  EXPECT_EQ(number, 32U);
  EXPECT_TRUE(publisher.take_resumable().empty());
  for (std::uint64_t stored = 1; stored <= number / 2 + 1; ++stored) {
    publisher.stored(stored);
  }
  EXPECT_EQ(publisher.take_resumable(), std::vector{connection.id});
}

}  // namespace
}  // namespace godwit::front
