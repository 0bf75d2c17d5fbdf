// An edge node keeps the promises of a storage node with only the outlines of the shards.

#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

constexpr std::size_t kEdge = 3;

class Edge : public Scenario {
 protected:
  explicit Edge(const shard_server::ServerLimits& limits = {},
                std::uint32_t level = membership::kNewestLevel)
      : Scenario(limits, {}, level) {
    cluster_.start_edge(kEdge);
    cluster_.await_ready(kEdge);
  }
  [[nodiscard]] std::int64_t loads() { return server(kEdge).probe().outlines_loaded(); }
  [[nodiscard]] std::uint64_t entries() {
    return server(0).shards().replica(ShardId(0)).applied().value();
  }
};

// Its leaders keep no changes, and send one change a turn.
class SlowEdge : public Edge {
 protected:
  SlowEdge() : Edge({.outline_history_bytes_max = 0, .outline_piece_bytes = 1}) {}
};

// At level 3 the read has to wait. Later the value comes live.
class EdgeAtLevel : public Edge, public testing::WithParamInterface<std::uint32_t> {
 protected:
  EdgeAtLevel() : Edge({}, GetParam()) {}
};
INSTANTIATE_TEST_SUITE_P(Levels, EdgeAtLevel, testing::Values(3U, membership::kNewestLevel));

TEST_P(EdgeAtLevel, a_reader_gets_a_retained_message_that_is_between_two_shards) {
  ASSERT_NE(leader_of(0), leader_of(1));
  const std::string topic = name_in(1);
  TestClient& publisher = client(leader_of(0), 0);
  TestClient& reader = client(kEdge, 2);
  cluster_.hold(leader_of(0), leader_of(1), BrokerCluster::Streams::kPeerBatches);
  cluster_.send(publisher, make_publish(topic, "x", mqtt::Qos::kExactlyOnce, 1, true));
  ASSERT_TRUE(is_accepted(publisher));
  cluster_.subscribe(reader, topic, mqtt::Qos::kAtLeastOnce);
  cluster_.mend();
  pass(1);
  EXPECT_EQ(received(reader), Texts{"x"});
}

TEST_F(Edge, a_route_is_confirmed_after_the_retained_messages_that_were_routed_without_it) {
  const std::string topic = name_in(1);
  subscriber(leader_of(0), 2, topic);  // So the route of the node is no news, and has no barrier.
  TestClient& publisher = client(kEdge, 0);
  TestClient& reader = client(leader_of(0), 0);
  cluster_.hold(kEdge, leader_of(1));
  publish(publisher, topic, "x", true);
  push_subscribe(reader, topic);
  pass(1);
  cluster_.mend();
  pass(1);
  EXPECT_TRUE(is_accepted(publisher));
  EXPECT_EQ(received(reader), Texts{"x"});
}

TEST_F(Edge, the_leader_cuts_a_batch_with_many_receivers) {
  std::vector<TestClient*> devices;
  for (std::size_t count = 0; count < shard_server::Lane::kBatchCopiesMax / 16; ++count) {
    devices.push_back(&cluster_.node(0).open());
    devices.back()->push_connect(name_in(0), persistent_v5());
    push_subscribe(*devices.back(), "all");
  }
  TestClient& publisher = client(kEdge, 1);
  pass(3);
  const std::uint64_t before = entries();
  for (int count = 0; count < 64; ++count) {
    publisher.push(make_publish("all", "x", mqtt::Qos::kAtLeastOnce, ++packet_ids_));
  }
  pass(1);
  EXPECT_EQ(publisher.packets.size(), 64U);
  EXPECT_EQ(entries(), before + 4);
  EXPECT_FALSE(received(*devices.back()).empty());
}

TEST_F(Edge, the_next_leader_continues_the_outline) {
  const std::size_t leader = leader_of(0);
  TestClient& reader = client((leader + 1) % 3, 0);
  cluster_.hold(kEdge, leader);
  push_subscribe(reader, "a");
  pass(1);
  cluster_.kill(leader);
  pass(6);
  publish(client(kEdge, 1), "a");
  EXPECT_EQ(received(reader), Texts{"x"});
  EXPECT_EQ(loads(), shard_server::kShards);
}

TEST_F(Edge, one_that_stops_holds_up_no_suback_and_leaves_no_rows) {
  publish(subscriber(kEdge, 0, "a"), "a");
  const shard::Lanes& lanes = server(0).shards().replica(ShardId(0)).shard().lanes();
  EXPECT_EQ(lanes.nodes().size(), 4U);
  cluster_.stop(kEdge);
  subscriber(0, 0, "b");
  pass(3);
  EXPECT_EQ(lanes.nodes().size(), 3U);
}

TEST_F(SlowEdge, one_that_is_too_far_behind_loads_the_outline_again) {
  const std::string gone = name_in(0);
  TestClient& other = subscriber(0, 0, "old");
  cluster_.subscribe(other, "$share/g/old", mqtt::Qos::kAtLeastOnce);
  publish(other, gone, "gone", true);
  cluster_.cut_off(kEdge, true);
  pass(4);
  publish(other, gone, "", true);
  publish(other, name_in(0), "kept", true);
  for (const char* filter : {"old", "$share/g/old"}) {
    Bytes raw;
    cluster_.send(other, make_unsubscribe(raw, filter));
  }
  TestClient& reader = subscriber(0, 0, "new");
  TestClient& member = subscriber(0, 0, "$share/g/new");
  cluster_.cut_off(kEdge, false);
  pass(4);
  EXPECT_EQ(loads(), shard_server::kShards + 1);

  TestClient& publisher = client(kEdge, 1);
  const std::uint64_t before = entries();
  publish(publisher, "old");
  EXPECT_EQ(entries(), before);
  publish(publisher, "new");
  EXPECT_EQ(received(reader), Texts{"x"});
  EXPECT_EQ(received(member), Texts{"x"});
  EXPECT_EQ(received(subscriber(kEdge, 1, "+")), Texts{"kept"});
}

TEST_F(SlowEdge, one_that_loads_holds_up_no_suback) {
  cluster_.stop(kEdge);
  TestClient& other = client(0, 0);
  for (int count = 0; count < 600; ++count) {
    other.push(make_publish(name_in(0), "x", mqtt::Qos::kAtMostOnce, 0, true));
  }
  pass(1);
  cluster_.start_edge(kEdge);
  pass(2);
  ASSERT_EQ(server(0).shards().replica(ShardId(0)).shard().lanes().attachments().size(), 4U);
  cluster_.subscribe(other, "a", mqtt::Qos::kAtLeastOnce);
  EXPECT_FALSE(server(kEdge).is_ready());
  cluster_.await_ready(kEdge);
}

}  // namespace
}  // namespace godwit::testkit
