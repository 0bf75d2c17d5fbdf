// These tests overload a cluster of three nodes and check what its clients receive.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/front/connections/admission/admission_window.h"
#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

class ClusterLoad : public Cluster {
 protected:
  using Streams = testkit::BrokerCluster::Streams;

  ClusterLoad() { cluster_.pass(std::chrono::seconds(5)); }  // Each node leads a shard then.

  std::vector<testkit::TestClient*> crowd(std::size_t count) {
    std::vector<testkit::TestClient*> clients;
    while (clients.size() < count) {
      clients.push_back(&cluster_.node(0).open());
      clients.back()->push_connect(std::to_string(clients.size()), testkit::persistent_v5());
    }
    cluster_.node(0).settle();
    return clients;
  }
  [[nodiscard]] std::int64_t sum(std::string_view metric) const {
    return cluster_.node(0).metric(metric) + cluster_.node(1).metric(metric) +
           cluster_.node(2).metric(metric);
  }
};

TEST_F(ClusterLoad, a_client_that_hangs_up_in_the_queue_costs_no_session) {
  const auto clients = crowd(40);
  EXPECT_EQ(sum("godwit_admission_waiting"), 40 - front::AdmissionWindow::kFirstSessions);
  for (std::size_t number = 30; number < 40; ++number) {
    clients[number]->drop();
  }
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_EQ(sum("godwit_connects_accepted_total"), 30);
  EXPECT_EQ(sum("godwit_sessions"), 30);
  EXPECT_EQ(sum("godwit_admission_abandoned_total"), 10);
  EXPECT_EQ(sum("godwit_admission_waiting"), 0);
}

TEST_F(ClusterLoad, the_deadline_of_a_connect_counts_from_its_turn) {
  cluster_.cut_off(0, true);
  const auto clients = crowd(400);
  cluster_.pass(std::chrono::seconds(16));
  EXPECT_FALSE(clients.front()->open());
  cluster_.cut_off(0, false);
  cluster_.pass(std::chrono::seconds(10));
  EXPECT_EQ(clients.back()->expect<mqtt::Connack>().reason_code, mqtt::ReasonCode::kSuccess);
}

// Returns what a client gets that acknowledges the first of two messages, and is back at another
// node before that has reached the shard.
std::vector<std::string> after_a_cut(testkit::BrokerCluster& cluster, const std::string& id) {
  testkit::TestClient& publisher = cluster.connect(2, "publisher for " + id, {});
  testkit::TestClient& before = cluster.connect(0, id, testkit::persistent_v5());
  cluster.subscribe(before, id, mqtt::Qos::kAtLeastOnce);
  cluster.send(publisher, testkit::make_publish(id, "first", mqtt::Qos::kAtLeastOnce, 1));
  cluster.send(publisher, testkit::make_publish(id, "second", mqtt::Qos::kAtLeastOnce, 2));
  const auto messages = before.take_publishes();
  EXPECT_EQ(messages.size(), 2U);

  cluster.hold(0, 1, testkit::BrokerCluster::Streams::kPeerBatches);
  cluster.hold(0, 2, testkit::BrokerCluster::Streams::kPeerBatches);
  before.send(testkit::make_ack(mqtt::PacketType::kPuback, messages.at(0).packet_id));
  before.drop();
  testkit::TestClient& after = cluster.node(1).open();
  after.send_connect(id, testkit::persistent_v5());
  cluster.pass(std::chrono::milliseconds(200));
  cluster.mend();
  cluster.pass(std::chrono::milliseconds(200));
  return testkit::texts_of(after.take_publishes());
}

TEST_F(ClusterLoad, what_was_acknowledged_on_a_cut_connection_does_not_come_again) {
  for (const std::string id : {"a", "b", "c", "d", "e", "f"}) {
    EXPECT_THAT(after_a_cut(cluster_, id), testing::ElementsAre("second")) << id;
  }
}

// A replica that is rolled back to 0.1.0 would not count it, and differ from the others for good.
TEST(ClusterAtLevel1, counts_an_acknowledgement_that_comes_after_a_takeover_only_at_level_2) {
  testkit::BrokerCluster cluster({}, {}, 1);
  cluster.pass(std::chrono::seconds(5));
  EXPECT_THAT(after_a_cut(cluster, "a"), testing::ElementsAre("first", "second"));

  cluster.node(0).shards().server().members().ask_for_level();
  cluster.pass(std::chrono::seconds(2));
  ASSERT_EQ(cluster.node(0).shards().server().shards().identity().level, 2U);
  for (const std::string id : {"b", "c", "d", "e", "f"}) {
    EXPECT_THAT(after_a_cut(cluster, id), testing::ElementsAre("second")) << id;
  }
}

TEST_F(ClusterLoad, large_publishes_take_turns_and_a_small_one_passes_them) {
  testkit::TestClient& subscriber = cluster_.connect(1, "subscriber", testkit::persistent_v5());
  cluster_.subscribe(subscriber, "t", mqtt::Qos::kAtLeastOnce);
  std::vector<testkit::TestClient*> publishers;
  for (const char* id : {"0", "1", "2", "small"}) {
    publishers.push_back(&cluster_.connect(0, id, testkit::persistent_v5()));
  }
  for (std::size_t number = 0; number < publishers.size(); ++number) {
    const std::string payload(number < 3 ? 3'000'000 : 1, static_cast<char>('0' + number));
    const mqtt::Qos qos = number == 1 ? mqtt::Qos::kExactlyOnce : mqtt::Qos::kAtLeastOnce;
    publishers[number]->send(testkit::make_publish("t", payload, qos, 1));
  }
  EXPECT_EQ(sum("godwit_large_publishes_waiting"), 2);
  cluster_.pass(std::chrono::milliseconds(500));
  std::string order;
  for (const mqtt::Publish& message : subscriber.take_publishes()) {
    order += as_text(message.payload).front();
  }
  // The first payload goes ahead of its message, and QoS 2 takes a longer way.
  EXPECT_THAT(order, testing::AnyOf("3012", "3021"));
  EXPECT_EQ(sum("godwit_large_publishes_waiting"), 0);
}

TEST_F(ClusterLoad, a_node_counts_why_it_stopped_leading) {
  const auto lost = [&](const char* reason) {
    return cluster_.node(0).metric("godwit_leaders_lost_total", reason);
  };
  ASSERT_EQ(cluster_.node(0).metric("godwit_shards_led"), 1);
  cluster_.cut_off(0, true);
  cluster_.pass(std::chrono::seconds(3));
  EXPECT_EQ(lost("no_quorum"), 1);
  cluster_.cut_off(0, false);
  cluster_.pass(std::chrono::seconds(10));
  const std::int64_t handed_over = lost("handed_over");
  cluster_.node(0).shards().server().leave();
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_EQ(lost("handed_over"), handed_over + 1);
  EXPECT_EQ(lost("replaced"), 0);
}

TEST_F(ClusterLoad, a_large_publish_gives_up_its_turn_although_its_client_goes_on_publishing) {
  testkit::TestClient& subscriber = cluster_.connect(1, "subscriber", testkit::persistent_v5());
  cluster_.subscribe(subscriber, "t", mqtt::Qos::kAtLeastOnce);
  testkit::TestClient& gateway = cluster_.connect(0, "gateway", testkit::persistent_v5());
  testkit::TestClient& other = cluster_.connect(0, "other", testkit::persistent_v5());
  const std::string large(3'000'000, 'x');
  gateway.send(testkit::make_publish("t", large, mqtt::Qos::kAtLeastOnce, 1));
  other.send(testkit::make_publish("t", large, mqtt::Qos::kAtLeastOnce, 1));
  for (std::uint16_t id = 2; id < 40; ++id) {
    gateway.send(testkit::make_publish("t", "small", mqtt::Qos::kAtLeastOnce, id));
    cluster_.pass(std::chrono::milliseconds(5));
  }
  EXPECT_TRUE(other.has_packets());
}

}  // namespace
}  // namespace godwit
