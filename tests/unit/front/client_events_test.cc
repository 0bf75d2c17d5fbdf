// Fronts publish what their clients do below $SYS/clients/.

#include "broker/front/state/client_events.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/front/packets/event_publisher.h"
#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::TestClient;

constexpr std::string_view kEventsPublished = "godwit_client_events_published_total";
constexpr std::string_view kEventsDropped = "godwit_client_events_dropped_total";

TestClient& reader_of_ends(FrontWorld& world) {
  TestClient& reader = world.connect("reader");
  testkit::subscribe(reader, "$SYS/clients/+/disconnected", {.qos = mqtt::Qos::kAtLeastOnce});
  return reader;
}

TEST(ClientEvents, escape_what_a_topic_level_should_not_have) {
  EXPECT_EQ(front::topic_level_of("a/+#%\n\x7f"), "a%2f%2b%23%25%0a%7f");
  EXPECT_EQ(front::topic_level_of("\u009b\ufdd0\U0001ffff"), "%c2%9b%ef%b7%90%f0%9f%bf%bf");
  EXPECT_EQ(front::topic_level_of("$a.b: \u00e4\u20ac\U0001f426"), "$a.b: \u00e4\u20ac\U0001f426");
}

TEST(ClientEvents, are_off_by_default) {
  FrontWorld world;
  TestClient& reader = reader_of_ends(world);
  world.connect("device").drop();
  EXPECT_FALSE(reader.has_packets());
}

TEST(ClientEvents, tell_each_end_once) {
  FrontWorld world({.thread_count = 2, .client_events = true});
  TestClient& reader = reader_of_ends(world);
  world.open().drop();
  world.connect("a", testkit::persistent_v5(), 1).send(mqtt::Disconnect{});
  world.connect("a", testkit::persistent_v5(), 1);
  world.connect("a", testkit::persistent_v5(), 0).drop();
  world.connect("b", ConnectSpec{}, 1);
  world.connect("b", ConnectSpec{.keep_alive_seconds = 1}, 0);
  world.advance(std::chrono::seconds(3));
  world.open().send_connect("c", {.maximum_packet_size = 5});
  EXPECT_THAT(testkit::texts_of(reader.take_publishes()),
              ElementsAre(HasSubstr("normal_disconnection"), HasSubstr("session_taken_over"),
                          HasSubstr("connection_lost"), HasSubstr("session_taken_over"),
                          HasSubstr("keep_alive_timeout"), HasSubstr("packet_too_large")));
}

TEST(ClientEvents, go_out_at_qos_0_if_that_is_the_maximum) {
  FrontWorld world({.offers = {.maximum_qos = mqtt::Qos::kAtMostOnce}, .client_events = true});
  TestClient& reader = reader_of_ends(world);
  world.connect("device").drop();
  EXPECT_EQ(reader.expect<mqtt::Publish>().qos, mqtt::Qos::kAtMostOnce);
}

TEST(ClientEvents, are_dropped_if_the_escaped_id_is_too_long_for_a_topic) {
  FrontWorld world({.limits = {.client_id_bytes_max = 30'000}, .client_events = true});
  world.connect(std::string(30'000, '/'));
  EXPECT_EQ(world.metric(kEventsDropped), 1);
}

class ClusterEvents : public testing::Test {
 protected:
  ClusterEvents() {
    cluster_.subscribe(reader_, "$SYS/clients/+/disconnected", mqtt::Qos::kAtLeastOnce);
  }

  testkit::BrokerCluster cluster_{{.limits = {.client_id_bytes_max = 30'000},
                                   .memory_budget_bytes = std::size_t{4} << 20U,
                                   .client_events = true}};
  TestClient& reader_ = cluster_.connect(1, "reader", testkit::persistent_v5());
  FrontWorld& node_ = cluster_.node(0);
};

TEST_F(ClusterEvents, tell_a_rebalance_once) {
  cluster_.connect(0, "device", testkit::persistent_v5());
  node_.tell(records::MoveClients{1, 1, "mq-2:1883"});
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_THAT(testkit::texts_of(reader_.take_publishes()),
              ElementsAre(HasSubstr("use_another_server")));
}

TEST_F(ClusterEvents, tell_the_end_of_each_client_of_a_dead_node) {
  constexpr std::size_t kEach = 9;  // So many clients are in every shard.
  for (std::size_t at = 0; at < kEach; ++at) {
    cluster_.connect(0, "stays-away-" + std::to_string(at), ConnectSpec{});
    cluster_.connect(0, "moves-" + std::to_string(at), testkit::persistent_v5());
  }
  cluster_.kill(0);
  for (std::size_t at = 0; at < kEach; ++at) {
    cluster_.node(2).open().send_connect("moves-" + std::to_string(at), testkit::persistent_v5());
  }
  cluster_.pass(std::chrono::seconds(10));
  const auto events = testkit::texts_of(reader_.take_publishes());
  EXPECT_EQ(events.size(), 2 * kEach);
  EXPECT_THAT(events, testing::Each(HasSubstr("node_lost")));
}

// Whichever node leads the reader's shard, some Close could be committed while its event is not.
TEST(ClientEvents, are_not_lost_when_the_node_dies_just_after_its_clients_have_left) {
  for (const std::size_t slow : {1U, 2U}) {
    testkit::BrokerCluster cluster({.client_events = true});
    std::vector<TestClient*> readers;
    std::vector<TestClient*> devices;
    for (int at = 0; at < 9; ++at) {
      readers.push_back(&cluster.connect(1, "r" + std::to_string(at), testkit::persistent_v5()));
      cluster.subscribe(*readers.back(), "$SYS/clients/+/disconnected", mqtt::Qos::kAtLeastOnce);
      devices.push_back(&cluster.connect(0, "d" + std::to_string(at), ConnectSpec{}));
    }
    cluster.hold(0, slow, testkit::BrokerCluster::Streams::kPeerBatches);
    std::ranges::for_each(devices, &TestClient::drop);
    cluster.pass(std::chrono::milliseconds(200));
    cluster.kill(0);
    cluster.pass(std::chrono::seconds(10));
    for (TestClient* reader : readers) {
      EXPECT_GE(reader->take_publishes().size(), devices.size());
    }
  }
}

TEST_F(ClusterEvents, are_bounded_while_shards_do_not_answer) {
  // Each event has 40 kB, so 13 may be unconfirmed and 7 fit into the list.
  std::vector<TestClient*> devices(25);
  for (std::size_t at = 0; at < devices.size(); ++at) {
    devices[at] = &cluster_.connect(0, std::string(20'100 + at, 'd'), ConnectSpec{});
  }
  cluster_.cut_off(0, true);
  for (TestClient* device : devices) {
    device->drop();
  }
  EXPECT_EQ(node_.metric(kEventsDropped), 5);
  cluster_.cut_off(0, false);
  cluster_.pass(std::chrono::seconds(4));
  EXPECT_EQ(reader_.take_publishes().size(), 20U);
  EXPECT_EQ(node_.metric(kEventsPublished), 25 + 20);
}

TEST_F(ClusterEvents, delay_a_stop_only_for_their_grace) {
  cluster_.connect(0, "device", ConnectSpec{});
  cluster_.cut_off(0, true);
  node_.stop();
  cluster_.pass(std::chrono::milliseconds(100));
  EXPECT_FALSE(node_.front(0).is_settled());
  cluster_.pass(front::EventPublisher::kStopGrace);
  EXPECT_TRUE(node_.front(0).is_settled());
}

}  // namespace
}  // namespace godwit
