// A large payload goes ahead of its publish, and each node stores it once (P-23).

#include <gtest/gtest.h>

#include <string>
#include <vector>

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

class ClusterPayloads : public testing::Test {
 protected:
  std::size_t payloads_at(std::size_t node) {
    return shard::list_payloads(cluster_.node(node).shards().server().shards().rows())
        .value()
        .size();
  }
  TestClient& subscriber(std::size_t node, const std::string& name) {
    TestClient& client = cluster_.connect(node, name, persistent_v5());
    cluster_.subscribe(client, "a", Qos::kAtLeastOnce);
    return client;
  }

  const std::string large_ = std::string(records::kPieceBytesMax, 'x') + "the second piece";
  BrokerCluster cluster_{{}, {}, membership::kFirstLevel};
  TestClient& publisher_ = cluster_.connect(0, "publisher", ConnectSpec{});
};

TEST_F(ClusterPayloads, stay_in_their_messages_below_the_level) {
  TestClient& device = subscriber(1, "device");
  cluster_.send(publisher_, make_publish("a", large_, Qos::kAtLeastOnce, 1));
  EXPECT_TRUE(texts_of(device.take_publishes()) == std::vector{large_});
  EXPECT_EQ(payloads_at(0), 0U);
}

TEST_F(ClusterPayloads, are_passed_by_other_publishers_but_not_by_their_own) {
  cluster_.raise_level();
  TestClient& device = subscriber(1, "device");
  TestClient& other = cluster_.connect(0, "other", ConnectSpec{});
  publisher_.send(make_publish("a", large_, Qos::kAtLeastOnce, 1));
  publisher_.push(make_publish("a", "own", Qos::kAtLeastOnce, 2));
  cluster_.send(other, make_publish("a", "other", Qos::kAtLeastOnce, 1));
  EXPECT_TRUE(texts_of(device.take_publishes()) ==
              (std::vector<std::string>{"other", large_, "own"}));
}

TEST_F(ClusterPayloads, are_not_stored_without_a_subscriber) {
  cluster_.raise_level();
  cluster_.send(publisher_, make_publish("a", large_, Qos::kAtLeastOnce, 1));
  EXPECT_EQ(publisher_.expect<mqtt::PublishAck>().packet_id, mqtt::PacketId(1));
  EXPECT_EQ(payloads_at(0), 0U);
}

TEST_F(ClusterPayloads, stay_until_the_last_receiver_has_acknowledged) {
  cluster_.raise_level();
  const std::vector devices{&subscriber(1, "one"), &subscriber(2, "two")};
  cluster_.send(publisher_, make_publish("a", large_, Qos::kAtLeastOnce, 1));
  for (TestClient* device : devices) {
    EXPECT_EQ(payloads_at(0) + payloads_at(1) + payloads_at(2), 3U);
    device->send(make_ack(mqtt::PacketType::kPuback, device->expect<mqtt::Publish>().packet_id));
    cluster_.pass(std::chrono::seconds(9));
  }
  EXPECT_EQ(payloads_at(0) + payloads_at(1) + payloads_at(2), 0U);
}

TEST_F(ClusterPayloads, reach_a_node_that_was_down_and_outlive_their_first_node) {
  cluster_.raise_level();
  subscriber(2, "device");
  cluster_.kill(2);
  cluster_.pass(std::chrono::seconds(7));
  cluster_.send(publisher_, make_publish("a", large_, Qos::kAtLeastOnce, 1));
  EXPECT_EQ(publisher_.expect<mqtt::PublishAck>().packet_id, mqtt::PacketId(1));
  cluster_.kill(0);
  cluster_.start(2);
  cluster_.pass(std::chrono::seconds(9));
  TestClient& device = cluster_.connect(2, "device", persistent_v5());
  EXPECT_TRUE(texts_of(device.take_publishes()) == std::vector{large_});
}

}  // namespace
}  // namespace godwit
