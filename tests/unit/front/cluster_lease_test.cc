// P-7: these tests show what clients see while the lease of their node is stale.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit::testkit {
namespace {

class ClusterLease : public Cluster {
 protected:
  // This many clients have sessions in every shard.
  static constexpr int kDevices = 9;

  ClusterLease() {
    ConnectSpec spec = persistent_v5();
    spec.will = WillSpec{.qos = mqtt::Qos::kAtLeastOnce};
    for (int number = 0; number < kDevices; ++number) {
      devices_.push_back(&cluster_.connect(0, std::to_string(number), spec));
    }
  }

  void pass(int milliseconds) { cluster_.pass(std::chrono::milliseconds(milliseconds)); }
  // Delays the leases of one other node until `mend`. Returns how many devices that suspends.
  std::int64_t suspend_some() {
    cluster_.hold(0, 1, BrokerCluster::Streams::kPeerBatches);
    pass(3'000);
    const std::int64_t suspended = cluster_.node(0).metric("godwit_lease_suspensions_total");
    EXPECT_GT(suspended, 0);
    EXPECT_LT(suspended, kDevices);
    return suspended;
  }
  // The devices connect to another node, and leave their old connections open.
  std::vector<TestClient*> move_devices() {
    std::vector<TestClient*> moved;
    for (int number = 0; number < kDevices; ++number) {
      moved.push_back(&cluster_.node(1).open());
      moved.back()->send_connect(std::to_string(number), persistent_v5());
    }
    return moved;
  }
  static auto answered(const std::vector<TestClient*>& clients) {
    return std::ranges::count_if(clients, &TestClient::has_packets);
  }

  std::vector<TestClient*> devices_;
};

TEST_F(ClusterLease, the_clients_of_a_dead_node_get_in_when_its_lease_is_stale) {
  cluster_.kill(0);
  const std::vector<TestClient*> moved = move_devices();
  pass(2'000);
  EXPECT_EQ(answered(moved), 0);
  pass(1'000);
  EXPECT_GT(answered(moved), 0);
  pass(2'000);  // The shards that the dead node led count from their election.
  for (TestClient* device : moved) {
    EXPECT_TRUE(device->expect<mqtt::Connack>().session_present);
  }
}

TEST_F(ClusterLease, a_node_that_stalls_keeps_its_clients) {
  cluster_.stall(0, std::chrono::milliseconds(3'500));
  pass(6'000);
  EXPECT_EQ(cluster_.node(0).metric("godwit_lease_suspensions_total"), kDevices);
  for (TestClient* device : devices_) {
    publish_three(*device, "t");
  }
}

TEST_F(ClusterLease, a_leader_does_not_count_its_own_stall_against_its_followers) {
  for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
    cluster_.stall(place, std::chrono::seconds(1));
    pass(3'000);
    EXPECT_EQ(cluster_.node(place).shards().server().probe().leaders_lost(
                  shard_server::LeaderLoss::kNoQuorum),
              0);
  }
}

TEST_F(ClusterLease, a_suspended_client_is_neither_read_nor_sent_to_until_the_renewal) {
  for (TestClient* device : devices_) {
    cluster_.subscribe(*device, "t", mqtt::Qos::kAtMostOnce);
  }
  const auto suspended = suspend_some();
  for (TestClient* device : devices_) {
    device->send(make_publish("t", "x", mqtt::Qos::kAtMostOnce));
  }
  EXPECT_EQ(answered(devices_), kDevices - suspended);
  EXPECT_EQ(std::ranges::count_if(devices_, &TestClient::was_heard), kDevices - suspended);
  cluster_.mend();
  pass(1'000);
  for (TestClient* device : devices_) {
    EXPECT_EQ(std::ssize(device->take_publishes()), kDevices);
  }
}

// P-1: otherwise the publish would have to go to every shard that has been silent for too long.
TEST_F(ClusterLease, a_publish_waits_until_it_is_known_who_subscribes) {
  const FrontWorld& node = cluster_.node(0);
  const auto suspended = suspend_some();
  for (TestClient* device : devices_) {
    device->send(make_publish("a", "0", mqtt::Qos::kAtMostOnce));
    device->send(make_publish("a", "1", mqtt::Qos::kAtLeastOnce, 1));
  }
  pass(400);
  EXPECT_EQ(node.metric("godwit_publish_received_total", "0"), kDevices - suspended);
  EXPECT_EQ(node.metric("godwit_publish_received_total", "1"), 0);
  cluster_.mend();
  pass(2'000);
  for (TestClient* device : devices_) {
    EXPECT_EQ(device->find<mqtt::PublishAck>().type, mqtt::PacketType::kPuback);
  }
  EXPECT_EQ(node.metric("godwit_publish_received_total", "1"), kDevices);
}

TEST_F(ClusterLease, a_disconnect_of_a_suspended_client_takes_its_will_back) {
  TestClient& reader = cluster_.connect(2, "reader", persistent_v5());
  cluster_.subscribe(reader, "will", mqtt::Qos::kAtLeastOnce);
  suspend_some();
  for (TestClient* device : devices_) {
    device->send(mqtt::Disconnect{});
  }
  const std::vector<TestClient*> moved = move_devices();
  pass(200);
  cluster_.mend();
  pass(2'000);
  EXPECT_EQ(answered(moved), kDevices);
  EXPECT_TRUE(reader.take_publishes().empty());
}

// P-22: the node is back before its lease has expired, but after its attachment has ended.
TEST_F(ClusterLease, a_node_that_was_taken_for_dead_gives_up_clients_and_their_publishes) {
  TestClient& reader = cluster_.connect(2, "reader", persistent_v5());
  cluster_.subscribe(reader, "t", mqtt::Qos::kAtLeastOnce);
  cluster_.cut_off(0, true);
  for (std::size_t number = 0; number < kDevices; ++number) {
    devices_[number]->send(make_publish("t", std::to_string(number), mqtt::Qos::kAtLeastOnce, 1));
  }
  std::vector<TestClient*> moved = move_devices();
  pass(3'000);
  std::vector<std::size_t> taken;
  for (std::size_t number = 0; number < kDevices; ++number) {
    if (moved[number]->has_packets()) {
      taken.push_back(number);
    }
  }
  ASSERT_FALSE(taken.empty());
  cluster_.cut_off(0, false);
  pass(6'000);
  const auto arrived = texts_of(reader.take_publishes());
  for (const std::size_t number : taken) {
    EXPECT_FALSE(devices_[number]->open());
    EXPECT_FALSE(devices_[number]->has_packets());
    EXPECT_EQ(std::ranges::count(arrived, std::to_string(number)), 0);
  }
}

TEST_F(ClusterLease, a_node_reads_and_sends_nothing_in_its_first_turn_after_a_long_pause) {
  TestClient& slow = *devices_[0];
  cluster_.subscribe(slow, "t", mqtt::Qos::kAtMostOnce);
  slow.reads_bytes_max = 0;
  cluster_.send(*devices_[1], make_publish("t", "before", mqtt::Qos::kAtMostOnce));
  cluster_.stall(0, std::chrono::seconds(10));
  slow.reads_bytes_max = SIZE_MAX;
  devices_[1]->send(make_publish("t", "after", mqtt::Qos::kAtMostOnce));
  EXPECT_FALSE(slow.has_packets());
  EXPECT_EQ(cluster_.node(0).metric("godwit_publish_received_total", "0"), 1);
}

// P-22: the attachment ends and begins anew while the second thread holds a publish.
TEST(ClusterThreads, the_publish_of_a_stalled_thread_does_not_follow_those_at_the_next_node) {
  for (const mqtt::Qos qos : {mqtt::Qos::kAtMostOnce, mqtt::Qos::kAtLeastOnce}) {
    const auto id = static_cast<std::uint16_t>(qos);
    BrokerCluster cluster({.thread_count = 2});
    TestClient& device = cluster.node(0).open(1);
    device.send_connect("device", persistent_v5());
    cluster.subscribe(cluster.connect(0, "reader", persistent_v5()), "t", qos);
    cluster.node(0).stall_after_reading(1);
    device.send(make_publish("t", "old", qos, id));
    cluster.cut_off(0, true);
    cluster.pass(std::chrono::seconds(10));
    cluster.cut_off(0, false);
    cluster.pass(std::chrono::seconds(10));
    TestClient& reader = cluster.connect(0, "reader", persistent_v5());
    cluster.pass(std::chrono::seconds(1));
    cluster.send(cluster.connect(1, "device", persistent_v5()), make_publish("t", "new", qos, id));
    cluster.node(0).go_on(1);
    cluster.pass(std::chrono::seconds(1));
    EXPECT_EQ(texts_of(reader.take_publishes()), std::vector<std::string>{"new"});
  }
}

}  // namespace
}  // namespace godwit::testkit
