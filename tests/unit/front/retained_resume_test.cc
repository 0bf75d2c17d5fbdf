// A persistent session loses its connections while it reads retained messages. Each connection
// continues where the previous one stopped, and the broker's own copies push nothing out of the
// queue.

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "tests/testkit/world_shards.h"
#include "tests/unit/front/retained_fill.h"

namespace godwit {
namespace {

using mqtt::PacketType;
using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::make_ack;
using testkit::make_publish;
using testkit::TestClient;
using testkit::text_of;

constexpr int kRetained = 500;

ConnectSpec kept(std::uint16_t receive_maximum) {
  ConnectSpec spec = testkit::persistent_v5();
  spec.clean_start = false;
  spec.receive_maximum = receive_maximum;
  return spec;
}

testkit::WorldOptions with_threads(std::uint16_t thread_count) {
  testkit::WorldOptions options{.thread_count = thread_count};
  options.limits.queue_messages_max = 1'000;
  return options;
}

// Acknowledges `count` QoS 1 messages. Notes the topic of a retained one, or else the payload.
void take(FrontWorld& world, TestClient& client, std::size_t count,
          std::multiset<std::string>& got) {
  while (count > 0) {
    const auto publishes = client.take_publishes();
    if (publishes.empty()) {
      return;
    }
    const std::size_t taken = std::min(count, publishes.size());
    for (const mqtt::Publish& publish : std::span(publishes).first(taken)) {
      got.insert(publish.retain ? std::string(publish.topic.text()) : text_of(publish));
      client.push(make_ack(PacketType::kPuback, publish.packet_id));
    }
    count -= taken;
    world.settle();
  }
}

class RetainedResume : public testing::TestWithParam<std::uint16_t> {};

// Only the messages in flight when a connection ends come again, with DUP.
TEST_P(RetainedResume, read_goes_on_over_many_connections) {
  FrontWorld world(with_threads(GetParam()));
  testkit::fill_retained(world, kRetained, 10, Qos::kAtLeastOnce);
  TestClient* client = &world.connect("me", kept(10));
  subscribe(*client, "a/#", {.qos = Qos::kAtLeastOnce});
  std::multiset<std::string> got;
  for (int i = 0; i < 20; ++i) {
    take(world, *client, 60, got);
    client->drop();
    client = &world.connect("me", kept(10));
  }
  EXPECT_EQ(std::set<std::string>(got.begin(), got.end()).size(), kRetained);
  EXPECT_EQ(got.size(), kRetained);
}

TEST_P(RetainedResume, read_pushes_nothing_out_of_the_queue) {
  FrontWorld world(with_threads(GetParam()));
  testkit::fill_retained(world, kRetained, 10, Qos::kAtLeastOnce);
  TestClient* client = &world.connect("me", kept(10));
  subscribe(*client, "a/#", {.qos = Qos::kAtLeastOnce});
  std::multiset<std::string> got;
  take(world, *client, 1, got);
  client->drop();
  TestClient& publisher = world.connect("publisher", ConnectSpec{});
  for (std::uint16_t i = 1; i <= 100; ++i) {
    publisher.send(make_publish("a/live", "live " + std::to_string(i), Qos::kAtLeastOnce, i));
  }
  for (int i = 0; i < 40; ++i) {
    client = &world.connect("me", kept(10));
    take(world, *client, 1, got);
    client->drop();
  }
  take(world, world.connect("me", kept(10)), 10'000, got);
  EXPECT_EQ(got.size(), kRetained + 100);
  EXPECT_EQ(std::set<std::string>(got.begin(), got.end()).size(), kRetained + 100);
  EXPECT_EQ(world.metric("godwit_messages_dropped_total", "queue_full"), 0);
}

// Messages that are read at QoS 0 are not resent, and the remaining messages still come.
TEST_P(RetainedResume, read_at_qos_0_comes_to_its_end) {
  FrontWorld world(with_threads(GetParam()));
  testkit::fill_retained(world, kRetained, 1'000);
  std::set<std::string> got;
  TestClient* client = &world.connect("me", kept(10));
  client->reads_bytes_max = 20'000;
  Bytes raw;
  client->push(testkit::make_subscribe(raw, "a/#"));
  for (int i = 0; i < 100 && got.size() < kRetained; ++i) {
    for (int turn = 0; turn < 30; ++turn) {
      world.step();
    }
    for (const mqtt::Publish& publish : client->take_publishes()) {
      got.emplace(publish.topic.text());
    }
    if (i < 3) {
      client->drop();
      client = &world.connect("me", kept(10));
      client->reads_bytes_max = 20'000;
    }
  }
  // At most the content of the write buffer is lost with a connection.
  EXPECT_GT(got.size(), 50);
  EXPECT_TRUE(got.contains("a/99"));  // This is the last topic.
}

TEST_P(RetainedResume, slice_fits_into_a_small_queue) {
  testkit::WorldOptions options = with_threads(GetParam());
  options.limits.queue_messages_max = 5;
  FrontWorld world(options);
  testkit::fill_retained(world, kRetained, 10, Qos::kAtLeastOnce);
  TestClient& client = world.connect("me", kept(2));
  subscribe(client, "a/#", {.qos = Qos::kAtLeastOnce});
  std::multiset<std::string> got;
  take(world, client, 10'000, got);
  EXPECT_EQ(got.size(), kRetained);
}

// MQTT-3.8.4-4: a new SUBSCRIBE reads all retained messages, however far the last read had come.
TEST_P(RetainedResume, subscribe_begins_from_the_start) {
  FrontWorld world(with_threads(GetParam()));
  testkit::fill_retained(world, kRetained, 10, Qos::kAtLeastOnce);
  TestClient* client = &world.connect("me", kept(10));
  subscribe(*client, "a/#", {.qos = Qos::kAtLeastOnce});
  std::multiset<std::string> got;
  take(world, *client, 400, got);
  client->drop();
  client = &world.connect("me", kept(10));
  subscribe(*client, "a/#", {.qos = Qos::kAtLeastOnce});
  client->drop();
  got.clear();
  take(world, world.connect("me", kept(10)), 10'000, got);
  EXPECT_EQ(std::set<std::string>(got.begin(), got.end()).size(), kRetained);
}

INSTANTIATE_TEST_SUITE_P(threads, RetainedResume, testing::Values(1, 3));

// The number changes at another node, or after a restart with another configuration.
TEST(RetainedResumeElsewhere, read_goes_on_with_another_number_of_threads) {
  shard_server::Disk disk;
  std::multiset<std::string> got;
  std::uint8_t life = 0;
  for (const std::uint16_t thread_count : testkit::Numbers{3, 1, 3, 2, 1}) {
    ++life;
    const testkit::WorldProcess process{disk, life, Instant(std::chrono::hours(life)), {}};
    testkit::WorldOptions options = with_threads(thread_count);
    options.process = &process;
    FrontWorld world(options);
    if (life == 1) {
      testkit::fill_retained(world, kRetained, 10, Qos::kAtLeastOnce);
    }
    TestClient& client = world.connect("me", kept(10));
    if (life == 1) {
      subscribe(client, "a/#", {.qos = Qos::kAtLeastOnce});
    }
    take(world, client, life == 5 ? 10'000 : 90, got);
  }
  EXPECT_EQ(got.size(), kRetained);
  EXPECT_EQ(std::set<std::string>(got.begin(), got.end()).size(), kRetained);
}

}  // namespace
}  // namespace godwit
