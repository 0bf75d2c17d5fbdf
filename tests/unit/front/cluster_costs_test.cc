// These tests count the entries that messages cost in a cluster (ADR 0036).

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/shard_server/driver_options.h"
#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::Qos;
using testkit::BrokerCluster;
using testkit::ConnectSpec;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

std::uint64_t entries_of(const BrokerCluster& cluster) {
  const shard_server::LocalShards& shards = cluster.node(0).shards().server().shards();
  std::uint64_t entries = 0;
  for (const shard_server::LocalShard& local : shards) {
    entries += shards.core(local.id).log().last().index.value();
  }
  return entries;
}

shard_server::ServerLimits with_long_ack_delay() {
  shard_server::ServerLimits limits = shard_server::with_delays({});
  limits.ack_delay = std::chrono::seconds(1);
  return limits;
}

TEST(ClusterCosts, an_acknowledgement_rides_with_the_next_message_or_follows_by_itself) {
  BrokerCluster cluster({}, with_long_ack_delay());
  TestClient& device = cluster.connect(0, "device", persistent_v5());
  cluster.subscribe(device, "a", Qos::kAtLeastOnce);
  TestClient& server = cluster.connect(1, "server", ConnectSpec{});
  cluster.pass(std::chrono::seconds(10));  // The leaders spread.
  const std::uint64_t before = entries_of(cluster);
  for (std::uint16_t id = 1; id <= 5; ++id) {
    cluster.send(server, make_publish("a", "x", Qos::kAtLeastOnce, id));
    cluster.send(device,
                 make_ack(mqtt::PacketType::kPuback, device.expect<mqtt::Publish>().packet_id));
  }
  EXPECT_EQ(entries_of(cluster), before + 5);
  cluster.pass(std::chrono::seconds(1));
  EXPECT_EQ(entries_of(cluster), before + 6);
}

TEST(ClusterCosts, an_acknowledgement_does_not_wait_while_a_message_waits_for_it) {
  BrokerCluster cluster({}, with_long_ack_delay());
  ConnectSpec one_at_a_time = persistent_v5();
  one_at_a_time.receive_maximum = 1;
  TestClient& device = cluster.connect(0, "device", one_at_a_time);
  cluster.subscribe(device, "a", Qos::kAtLeastOnce);
  TestClient& server = cluster.connect(1, "server", ConnectSpec{});
  cluster.send(server, make_publish("a", "first", Qos::kAtLeastOnce, 1));
  cluster.send(server, make_publish("a", "second", Qos::kAtLeastOnce, 2));
  cluster.send(device,
               make_ack(mqtt::PacketType::kPuback, device.expect<mqtt::Publish>().packet_id));
  EXPECT_EQ(texts_of(device.take_publishes()), std::vector<std::string>{"second"});
}

TEST(ClusterCosts, a_broadcast_goes_in_slices_only_at_the_level_and_keeps_its_order) {
  constexpr std::uint64_t kDevices = 9;
  BrokerCluster cluster({}, {.slice_sessions_max = 1}, membership::kFirstLevel);
  std::vector<TestClient*> devices;
  for (std::size_t number = 0; number < kDevices; ++number) {
    devices.push_back(
        &cluster.connect(number % 3, "device-" + std::to_string(number), persistent_v5()));
    cluster.subscribe(*devices.back(), "all/#", Qos::kAtLeastOnce);
  }
  TestClient& server = cluster.connect(1, "server", ConnectSpec{});
  cluster.pass(std::chrono::seconds(10));
  std::uint64_t before = entries_of(cluster);
  cluster.send(server, make_publish("all", "whole", Qos::kAtLeastOnce, 1));
  EXPECT_LE(entries_of(cluster), before + shard_server::kShards);

  cluster.raise_level();
  before = entries_of(cluster);
  server.push(make_publish("all", "first", Qos::kAtLeastOnce, 2));
  cluster.send(server, make_publish("all", "second", Qos::kAtLeastOnce, 3));
  EXPECT_GT(entries_of(cluster), before + 2 * kDevices - shard_server::kShards);
  for (TestClient* device : devices) {
    EXPECT_EQ(texts_of(device->take_publishes()),
              (std::vector<std::string>{"whole", "first", "second"}));
  }
}

}  // namespace
}  // namespace godwit
