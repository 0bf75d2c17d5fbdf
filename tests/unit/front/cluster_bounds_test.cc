// In these tests, clients ask a cluster for more than their share.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::PacketId;
using mqtt::PacketType;
using mqtt::Qos;
using testkit::BrokerCluster;
using testkit::ConnectSpec;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;

// Otherwise each new connection would add to the open exchanges that the shard has to search.
TEST(ClusterBounds, give_no_more_to_who_never_completes) {
  BrokerCluster cluster;
  ConnectSpec few = persistent_v5();
  few.receive_maximum = 10;
  cluster.subscribe(cluster.connect(0, "subscriber", few), "a", Qos::kExactlyOnce);
  TestClient& publisher = cluster.connect(1, "publisher", ConnectSpec{});
  for (std::uint16_t id = 1; id <= 60; ++id) {
    publisher.push(make_publish("a", "x", Qos::kExactlyOnce, id));
  }
  cluster.pass(std::chrono::seconds(1));
  std::size_t count = 0;
  for (int connection = 0; connection < 8; ++connection) {
    TestClient& subscriber = cluster.connect(0, "subscriber", few);
    for (const mqtt::Publish& one : subscriber.take_publishes()) {
      subscriber.push(make_ack(PacketType::kPubrec, one.packet_id));
      ++count;
    }
    cluster.pass(std::chrono::milliseconds(200));
  }
  EXPECT_EQ(count, 20U);
}

// P-3: a shard's outbox holds the messages for shards that it cannot reach.
TEST(ClusterBounds, refuse_what_has_no_room_in_an_outbox) {
  constexpr std::uint16_t kMessages = 20;
  BrokerCluster cluster({}, {.outbox_bytes_max = 5'000});
  std::vector<TestClient*> publishers;
  for (const std::string id : {"0", "1", "2", "3", "4", "5"}) {
    cluster.subscribe(cluster.connect(1, "s" + id, persistent_v5()), "a", Qos::kAtLeastOnce);
    publishers.push_back(&cluster.connect(1, "p" + id, persistent_v5()));
  }
  cluster.cut(0, 2);
  for (std::uint16_t id = 1; id <= kMessages; ++id) {
    for (TestClient* publisher : publishers) {
      publisher->push(make_publish("a", std::string(1'000, 'x'), Qos::kExactlyOnce, id));
    }
    cluster.pass(std::chrono::milliseconds(20));
  }
  std::size_t refused = 0;
  for (TestClient* publisher : publishers) {
    if (publisher->closed) {
      ++refused;
      EXPECT_EQ(publisher->find<mqtt::Disconnect>().reason_code, mqtt::ReasonCode::kServerBusy);
    }
  }
  EXPECT_GT(refused, 0U);
  EXPECT_LT(refused, publishers.size()) << "also those whose shard reaches everybody";
}

// The client would otherwise resend the same packets on each connection, and never get further.
TEST(ClusterBounds, answer_what_had_room_before_they_close_a_publisher) {
  constexpr std::uint16_t kMessages = 20;
  BrokerCluster cluster({}, {.waiting_bytes_max = 5'000});
  for (std::size_t place = 0; place < 3; ++place) {
    for (const bool retain : {false, true}) {
      TestClient& publisher = cluster.connect(place, "p", persistent_v5());
      for (std::uint16_t id = 1; id <= kMessages; ++id) {
        publisher.push(make_publish("a", std::string(1'000, 'x'), Qos::kExactlyOnce, id, retain));
      }
      cluster.pass(std::chrono::seconds(1));
      EXPECT_EQ(publisher.expect<mqtt::PublishAck>().packet_id, PacketId(1));
      EXPECT_EQ(publisher.find<mqtt::Disconnect>().reason_code, mqtt::ReasonCode::kServerBusy);
    }
  }
}

// The message fills the shard, so it has no room beside any other packet of its client.
class FullByOneMessage : public testing::Test {
 protected:
  // Returns the answer that comes before the end of the connection.
  std::pair<PacketType, PacketId> answer_before_the_end() {
    cluster_.pass(std::chrono::seconds(1));
    const auto answer = client_.expect<mqtt::PublishAck>();
    EXPECT_EQ(client_.find<mqtt::Disconnect>().reason_code, mqtt::ReasonCode::kServerBusy);
    return {answer.type, answer.packet_id};
  }

  BrokerCluster cluster_{{}, {.waiting_bytes_max = 5'000}};
  TestClient& client_ = cluster_.connect(1, "p", persistent_v5());
  const std::string payload_ = std::string(5'000, 'x');
  const mqtt::Publish large_ = make_publish("a", payload_, Qos::kExactlyOnce, 2);
};

TEST_F(FullByOneMessage, completes_a_release_before_it) {
  cluster_.send(client_, make_publish("a", "small", Qos::kExactlyOnce, 1));
  cluster_.pass(std::chrono::seconds(1));
  ASSERT_EQ(client_.expect<mqtt::PublishAck>().type, PacketType::kPubrec);
  client_.push(make_ack(PacketType::kPubrel, PacketId(1)));
  client_.push(large_);
  EXPECT_EQ(answer_before_the_end(), std::pair(PacketType::kPubcomp, PacketId(1)));
}

TEST_F(FullByOneMessage, answers_it_although_a_release_is_refused) {
  client_.push(large_);
  client_.push(make_ack(PacketType::kPubrel, PacketId(1)));
  EXPECT_EQ(answer_before_the_end(), std::pair(PacketType::kPubrec, PacketId(2)));
}

TEST_F(FullByOneMessage, answers_it_although_an_acknowledgement_is_refused) {
  client_.push(large_);
  client_.push(make_ack(PacketType::kPuback, PacketId(1)));
  EXPECT_EQ(answer_before_the_end(), std::pair(PacketType::kPubrec, PacketId(2)));
}

// Another client has the connection's slot by then.
TEST(ClusterBounds, hold_nobody_back_for_who_was_there_before) {
  BrokerCluster cluster({}, {});
  TestClient& flood = cluster.connect(0, "flood", ConnectSpec{});
  cluster.cut_off(0, true);
  for (int count = 0; count < 100; ++count) {
    flood.push(make_publish("t/" + std::to_string(count), std::string(500'000, 'x'),
                            Qos::kAtMostOnce, 0, true));
  }
  cluster.pass(std::chrono::milliseconds(100));
  flood.drop();
  cluster.cut_off(0, false);
  cluster.pass(std::chrono::seconds(3));
  TestClient& next = cluster.connect(0, "next", ConnectSpec{});
  cluster.send(next, mqtt::Pingreq{});
  EXPECT_TRUE(next.has_packets());
}

// Each PUBREL is small, but their number has no limit.
TEST(ClusterBounds, let_go_who_releases_what_was_never_published) {
  BrokerCluster cluster({}, {.waiting_requests_max = 100});
  TestClient& client = cluster.connect(0, "client", persistent_v5());
  cluster.cut_off(0, true);
  for (std::uint16_t id = 1; id <= 1'000; ++id) {
    client.push(make_ack(PacketType::kPubrel, PacketId(id)));
  }
  cluster.pass(std::chrono::milliseconds(200));
  client.push(make_ack(PacketType::kPubrel, PacketId(1)));
  cluster.pass(std::chrono::milliseconds(10));
  EXPECT_FALSE(client.was_heard());
  cluster.cut_off(0, false);  // The releases that had room are answered first.
  cluster.pass(std::chrono::seconds(2));
  EXPECT_TRUE(client.closed);
}

// P-22: a publish that follows a refused one must not overtake the resend of the refused one.
TEST(ClusterBounds, keep_the_order_of_what_was_refused) {
  BrokerCluster cluster({}, {.waiting_bytes_max = 5'000});
  TestClient& subscriber = cluster.connect(1, "subscriber", persistent_v5());
  cluster.subscribe(subscriber, "a", Qos::kExactlyOnce);
  const std::vector<std::string> texts{std::string(3'000, '1'), std::string(3'000, '2'), "3"};
  TestClient& first = cluster.connect(0, "publisher", persistent_v5());
  for (std::uint16_t id = 1; id <= 3; ++id) {
    first.push(make_publish("a", texts[id - 1], Qos::kExactlyOnce, id));
  }
  cluster.pass(std::chrono::seconds(1));
  ASSERT_TRUE(first.closed);
  TestClient& again = cluster.connect(0, "publisher", persistent_v5());
  for (std::uint16_t id = 2; id <= 3; ++id) {
    mqtt::Publish repeat = make_publish("a", texts[id - 1], Qos::kExactlyOnce, id);
    repeat.dup = true;
    cluster.send(again, repeat);
  }
  EXPECT_EQ(testkit::texts_of(subscriber.take_publishes()), texts);
}

}  // namespace
}  // namespace godwit
