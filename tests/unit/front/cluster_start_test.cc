// These tests check when a node of a cluster reports that it is ready.

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

// The next node may stop then, so the remaining nodes must form a majority that has everything.
TEST(ClusterStart, is_over_when_the_node_has_what_the_others_have) {
  testkit::BrokerCluster cluster({}, {.snapshot_chunk_bytes = 64});  // The snapshot is slow.
  testkit::TestClient& publisher = cluster.connect(0, "publisher", testkit::ConnectSpec{});
  cluster.kill(2);
  cluster.pass(std::chrono::seconds(6));
  for (int count = 0; count < 300; ++count) {
    const auto id = static_cast<std::uint16_t>(count + 1);
    publisher.push(testkit::make_publish("t/" + std::to_string(count), "x", mqtt::Qos::kAtLeastOnce,
                                         id, true));
    cluster.pass(std::chrono::milliseconds(5));
  }
  cluster.pass(std::chrono::seconds(1));
  const auto applied = [&](std::size_t node) {
    std::vector<raft::LogIndex> all;
    for (std::uint16_t shard = 0; shard < shard_server::kShards; ++shard) {
      all.push_back(
          cluster.node(node).shards().server().shards().core(ShardId(shard)).log().applied());
    }
    return all;
  };
  const std::vector<raft::LogIndex> before = applied(0);
  cluster.start(2);
  for (int rounds = 0; !cluster.node(2).shards().server().is_ready(); ++rounds) {
    ASSERT_LT(rounds, 10'000);
    cluster.pass(std::chrono::milliseconds(5));
  }
  const std::vector<raft::LogIndex> here = applied(2);
  for (std::size_t shard = 0; shard < before.size(); ++shard) {
    EXPECT_GE(here[shard], before[shard]) << "shard " << shard;
  }
}

// The node was away for so long that it gets a snapshot, which holds the new subscribers. Messages
// that the node acknowledges before it has read the snapshot must still reach them.
TEST(ClusterStart, leaves_out_nobody_who_subscribed_meanwhile) {
  for (int round = 0; round < 4; ++round) {
    testkit::BrokerCluster cluster(
        {}, {.unwritten_time_max = std::chrono::milliseconds(50), .snapshot_chunk_bytes = 600});
    cluster.pass(std::chrono::seconds(4));
    cluster.cut_off(2, true);
    cluster.pass(std::chrono::seconds(8));
    testkit::TestClient& subscriber = cluster.connect(0, "subscriber", testkit::persistent_v5());
    cluster.subscribe(subscriber, "a", mqtt::Qos::kAtLeastOnce);
    for (std::uint16_t id = 1; id <= 300; ++id) {
      subscriber.push(
          testkit::make_publish("t/" + std::to_string(id), "x", mqtt::Qos::kAtLeastOnce, id, true));
      cluster.pass(std::chrono::milliseconds(10 + round));
    }
    cluster.cut_off(2, false);
    testkit::TestClient& publisher = cluster.node(2).open();
    publisher.send_connect("publisher", testkit::ConnectSpec{});
    std::size_t acknowledged = 0;
    for (std::uint16_t id = 1; acknowledged < 20; ++id) {
      publisher.push(testkit::make_publish("a", "x", mqtt::Qos::kAtLeastOnce, id));
      cluster.pass(std::chrono::milliseconds(5));
      for (const auto& received : std::exchange(publisher.packets, {})) {
        acknowledged += std::holds_alternative<mqtt::PublishAck>(received.packet) ? 1 : 0;
      }
    }
    cluster.pass(std::chrono::seconds(1));
    EXPECT_GE(subscriber.take_publishes().size(), acknowledged) << round;
  }
}

}  // namespace
}  // namespace godwit
