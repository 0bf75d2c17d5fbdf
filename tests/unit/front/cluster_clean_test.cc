// Clean clients that only publish need no log entry (P-12), and otherwise behave like all clients.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

using mqtt::Qos;
using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

class ClusterClean : public Cluster {
 protected:
  // Returns the number of entries of all shards on one node.
  std::uint64_t entries() {
    std::uint64_t all = 0;
    for (std::uint16_t shard = 0; shard < shard_server::kShards; ++shard) {
      all += cluster_.node(0)
                 .shards()
                 .server()
                 .shards()
                 .core(ShardId(shard))
                 .log()
                 .last()
                 .index.value();
    }
    return all;
  }
  const Texts ids_{"0", "1", "2", "3", "4", "5"};  // These ids are in different shards.
};

TEST_F(ClusterClean, clients_leave_nothing_in_the_log) {
  cluster_.pass(std::chrono::seconds(5));  // Each leader writes an entry, so all must be at home.
  const std::uint64_t before = entries();
  for (const std::string& id : ids_) {
    TestClient& client = cluster_.connect(1, id, ConnectSpec{});
    cluster_.send(client, make_publish("a", "x", Qos::kAtLeastOnce, 1));
    EXPECT_EQ(client.find<mqtt::PublishAck>().type, mqtt::PacketType::kPuback);
    EXPECT_EQ(cluster_.node(1).metric("godwit_sessions"), 1);
    cluster_.send(client, mqtt::Disconnect{});
    EXPECT_TRUE(client.closed);
  }
  EXPECT_EQ(entries(), before);
  EXPECT_EQ(cluster_.node(1).metric("godwit_sessions"), 0);
}

// This holds for any order, and for packets that arrive in the same read.
TEST_F(ClusterClean, clients_get_a_session_when_they_need_one) {
  TestClient& publisher = cluster_.connect(0, "publisher", ConnectSpec{});
  for (const std::string& id : ids_) {
    TestClient& client = cluster_.connect(1, id, ConnectSpec{});
    Bytes raw;
    client.push(testkit::make_subscribe(raw, "a", {.qos = Qos::kAtMostOnce}));
    client.push(make_publish("b", "x", Qos::kExactlyOnce, 2));
    client.push(mqtt::Pingreq{});
    cluster_.pass(std::chrono::milliseconds(200));
    EXPECT_EQ(client.find<mqtt::Suback>().reason_codes.size(), 1U);
    EXPECT_EQ(client.find<mqtt::PublishAck>().type, mqtt::PacketType::kPubrec);
    publish_three(publisher, "a");
    EXPECT_EQ(texts_of(client.take_publishes()), (Texts{"0", "1", "2"}));
  }
}

// This holds for any leader, and for a clean or a persistent next connection.
TEST_F(ClusterClean, clients_are_taken_over_at_any_node) {
  for (const bool has_new_leaders : {false, true}) {
    for (const ConnectSpec& kind : {ConnectSpec{}, persistent_v5()}) {
      for (const std::string& id : ids_) {
        TestClient& first = cluster_.connect(1, id, ConnectSpec{});
        if (has_new_leaders) {
          cluster_.kill(0);
          cluster_.pass(std::chrono::seconds(8));
        }
        TestClient& second = cluster_.connect(2, id, kind);
        EXPECT_EQ(first.expect<mqtt::Disconnect>().reason_code, ReasonCode::kSessionTakenOver);
        EXPECT_TRUE(first.closed);
        EXPECT_TRUE(second.open());
        second.drop();
        if (has_new_leaders) {
          cluster_.start(0);
          cluster_.pass(std::chrono::seconds(8));
        }
      }
    }
  }
}

// A client's messages at the first node must not arrive after those at the second node (P-22).
TEST_F(ClusterClean, clients_keep_their_order_when_they_move) {
  TestClient& subscriber = cluster_.connect(2, "subscriber", persistent_v5());
  cluster_.subscribe(subscriber, "a", Qos::kAtLeastOnce);
  for (const std::string& id : ids_) {
    TestClient& first = cluster_.connect(0, id, ConnectSpec{});
    cluster_.hold(0, 2);
    first.push(make_publish("a", "1", Qos::kAtLeastOnce, 1));
    first.push(mqtt::Disconnect{});
    cluster_.pass(std::chrono::milliseconds(50));
    TestClient& second = cluster_.node(1).open();
    second.send_connect(id, ConnectSpec{});
    cluster_.pass(std::chrono::milliseconds(300));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(3));
    ASSERT_TRUE(second.open());
    cluster_.send(second, make_publish("a", "2", Qos::kAtLeastOnce, 1));
    EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"1", "2"})) << id;
  }
}

}  // namespace
}  // namespace godwit
