// A subscriber gets the messages that were retained earlier at any node, even while they are in
// flight between shards (P-10).

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

using mqtt::PacketId;
using mqtt::PacketType;
using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

class ClusterRetained : public Cluster {};

// PUBREC means that the message is in the log of the publisher's shard, which must forward it to
// the topic's shard. For some of these clients, the two leaders do not reach each other.
TEST_F(ClusterRetained, messages_are_found_that_their_shard_does_not_have_yet) {
  std::vector<TestClient*> subscribers;
  for (const std::string id : {"0", "1", "2", "3", "4"}) {
    subscribers.push_back(&cluster_.connect(0, "a" + id, persistent_v5()));
    subscribers.push_back(&cluster_.connect(1, "b" + id, persistent_v5()));
  }
  for (const std::string topic : {"0", "1", "2", "3", "4", "5", "6", "7"}) {
    TestClient& publisher = cluster_.connect(2, "p" + topic, persistent_v5());
    cluster_.cut(0, 1);
    cluster_.send(publisher, make_publish(topic, "x", Qos::kExactlyOnce, 1, true));
    EXPECT_EQ(publisher.find<mqtt::PublishAck>().type, PacketType::kPubrec);
    for (TestClient* one : subscribers) {
      Bytes raw;
      one->push(testkit::make_subscribe(raw, topic, {.qos = Qos::kAtMostOnce}));
    }
    cluster_.pass(std::chrono::seconds(1));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(2));
    for (TestClient* one : subscribers) {
      EXPECT_EQ(texts_of(one->take_publishes()), Texts{"x"}) << topic;
    }
  }
}

// The client reconnects at another node and publishes that it is online. Its will is older. For
// some of these clients, the will must pass between two nodes that do not reach each other.
TEST_F(ClusterRetained, messages_of_a_client_replace_its_will) {
  const Texts ids{"0", "1", "2", "3", "4", "5", "6", "7"};
  for (const std::string& id : ids) {
    ConnectSpec spec;
    spec.will = testkit::WillSpec{.topic = "t/" + id, .payload = "offline", .retain = true};
    TestClient& before = cluster_.connect(2, id, spec);
    cluster_.cut(0, 1);
    before.drop();
    TestClient& client = cluster_.node(2).open();
    client.send_connect(id, ConnectSpec{});
    while (!client.has_packets()) {
      cluster_.pass(std::chrono::milliseconds(1));
    }
    client.push(make_publish("t/" + id, "online", Qos::kAtMostOnce, 0, true));
    cluster_.pass(std::chrono::seconds(1));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(2));
  }
  cluster_.pass(std::chrono::seconds(8));  // A SUBACK waits while a leader is new.
  TestClient& reader = cluster_.connect(2, "reader", ConnectSpec{});
  cluster_.subscribe(reader, "t/#", Qos::kAtMostOnce);
  EXPECT_EQ(texts_of(reader.take_publishes()), Texts(ids.size(), "online"));
}

// At QoS 0, only one message of a topic is in flight at a time, and the next one waits.
TEST_F(ClusterRetained, messages_are_not_replaced_by_older_ones_of_qos_0) {
  TestClient& publisher = cluster_.connect(0, "publisher", persistent_v5());
  for (std::uint16_t number = 1; number <= 16; ++number) {
    const std::string topic = "t/" + std::to_string(number);
    publisher.push(make_publish(topic, "1", Qos::kAtMostOnce, 0, true));
    publisher.push(make_publish(topic, "2", Qos::kAtMostOnce, 0, true));
    publisher.push(make_publish(topic, "3", Qos::kExactlyOnce, number, true));
  }
  cluster_.pass(std::chrono::seconds(2));
  TestClient& reader = cluster_.connect(1, "reader", ConnectSpec{});
  cluster_.subscribe(reader, "t/#", Qos::kAtMostOnce);
  EXPECT_EQ(texts_of(reader.take_publishes()), Texts(16, "3"));
}

// At every moment, some message is in flight between two shards.
TEST_F(ClusterRetained, messages_come_while_others_are_published) {
  std::vector<TestClient*> publishers;
  for (int number = 0; number < 20; ++number) {
    publishers.push_back(&cluster_.connect(1, "p" + std::to_string(number), persistent_v5()));
  }
  cluster_.send(*publishers[0], make_publish("a/1", "x", Qos::kAtLeastOnce, 1, true));
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  for (std::uint16_t count = 0; count < 1'000; ++count) {
    const std::uint16_t who = count % 20;
    const auto id = static_cast<std::uint16_t>(count / 20 + 2);
    publishers[who]->push(
        make_publish("b/" + std::to_string(who), "y", Qos::kExactlyOnce, id, true));
    if (count == 100) {
      Bytes raw;
      subscriber.push(testkit::make_subscribe(raw, "a/#", {.qos = Qos::kAtMostOnce}));
    }
    if (count % 5 == 4) {
      cluster_.pass(std::chrono::milliseconds(5));
    }
  }
  EXPECT_EQ(texts_of(subscriber.take_publishes()), Texts{"x"});
}

// Otherwise the reader would never get the refused messages: a later batch marks the read as done.
TEST(ClusterRetainedRefused, let_their_reader_go_and_come_again) {
  testkit::BrokerCluster cluster({}, {.record_bytes_max = 500});
  TestClient& publisher = cluster.connect(0, "publisher", persistent_v5());
  for (const std::string topic : {"a", "b", "c", "d"}) {
    cluster.send(publisher, make_publish(topic, std::string(200, 'x'), Qos::kAtLeastOnce, 1, true));
    EXPECT_EQ(publisher.find<mqtt::PublishAck>().reason_code, mqtt::ReasonCode::kSuccess);
  }
  TestClient& reader = cluster.connect(1, "reader", persistent_v5());
  cluster.subscribe(reader, "#", Qos::kAtLeastOnce);
  cluster.pass(std::chrono::seconds(1));
  EXPECT_FALSE(reader.open());
}

}  // namespace
}  // namespace godwit
