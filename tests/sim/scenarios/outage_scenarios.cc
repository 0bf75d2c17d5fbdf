// Among five storage nodes, a shard without a majority stops only what needs it (P-1).

#include "tests/sim/scenarios/outage.h"

namespace godwit::testkit {
namespace {

TEST_F(Outage, two_dead_nodes_stop_only_the_publishes_for_their_shards) {
  subscriber(third_, 0, "lost");
  TestClient& reader = subscriber(third_, 1, "live");
  const std::vector publishers{&client(third_, 1), &client(kEdgePlace, 1)};
  kill_two();
  pass(2);
  for (int round = 0; round < 8; ++round) {
    for (TestClient* one : publishers) {
      publish(*one, "live");
      ASSERT_TRUE(is_accepted(*one)) << round;
    }
    EXPECT_TRUE(server(third_).is_ready() && server(kEdgePlace).is_ready());
    pass(1);
  }
  EXPECT_EQ(received(reader).size(), 16U);
  subscriber(kEdgePlace, 1, "new");
  for (TestClient* one : publishers) {
    publish(*one, "lost");
    EXPECT_EQ(one->find<mqtt::PublishAck>().reason_code, mqtt::ReasonCode::kQuotaExceeded);
  }
  cluster_.start(one_);
  pass(6);
  publish(*publishers.back(), "lost");
  EXPECT_TRUE(is_accepted(*publishers.back()));
}

TEST_F(Outage, publishes_on_their_way_to_a_lost_shard_end_unanswered_and_hold_up_nobody) {
  const std::string topic = name_in(1);
  subscriber(third_, 0, topic);
  const std::vector publishers{&client(third_, 1), &client(third_, 1), &client(third_, 1)};
  const std::string mover = name_in(1);
  cluster_.connect(third_, mover, persistent_v5());
  kill_two();
  publish(*publishers[0], topic);
  publish(*publishers[1], topic, "x", true);
  publish(*publishers[2], name_in(0), "x", true);
  pass(10);
  for (TestClient* one : {publishers[0], publishers[2]}) {
    EXPECT_EQ(one->expect<mqtt::Disconnect>().reason_code, mqtt::ReasonCode::kServerBusy);
  }
  // Its copy is parked (P-30) at about the time at which its wait ends.
  EXPECT_TRUE(!publishers[1]->open() || is_accepted(*publishers[1]));
  cluster_.subscribe(cluster_.connect(kEdgePlace, mover, persistent_v5()), "new",
                     mqtt::Qos::kAtLeastOnce);
}

TEST_F(Outage, a_plain_message_does_not_overtake_a_retained_one_that_waits_for_a_lost_shard) {
  const std::string topic = name_in(0);
  TestClient& reader = subscriber(third_, 1, topic);
  TestClient& publisher = client(third_, 1);
  kill_two();
  pass(2);
  cluster_.send(publisher, make_publish(topic, "1", mqtt::Qos::kExactlyOnce, 1, true));
  cluster_.send(publisher, make_publish(topic, "2", mqtt::Qos::kExactlyOnce, 2));
  pass(7);
  cluster_.start(one_);
  pass(6);
  EXPECT_EQ(received(reader), (Texts{"1", "2"}));
}

// P-5: the will becomes due after the stall. The lease ends before the followers answer again, and
// they answer just before the leader would step down.
TEST_F(Outage, a_leader_that_outlasts_its_own_lease_publishes_a_due_will) {
  const auto delay_frames = [&](Duration delay) {
    for (std::size_t place = 0; place < kEdgePlace; ++place) {
      cluster_.delay_frames_to(place, delay);
    }
  };
  const std::size_t leader = leader_of(0);
  TestClient& reader = cluster_.connect(third_, "reader", persistent_v5());
  cluster_.subscribe(reader, "will", mqtt::Qos::kAtLeastOnce);
  const std::string name = name_in(0);
  TestClient& device =
      cluster_.connect(third_, name, {.will = WillSpec{.qos = mqtt::Qos::kAtLeastOnce}});
  reader.drop();
  const auto term = server(leader).shards().core(ShardId(0)).term();
  cluster_.delay_frames_to(leader, std::chrono::milliseconds(600));
  device.drop();
  cluster_.pass(std::chrono::milliseconds(300));
  delay_frames(std::chrono::minutes(1));  // No other leader is elected.
  cluster_.stall(leader, std::chrono::milliseconds(4'200));
  delay_frames(std::chrono::milliseconds(300));
  pass(1);
  delay_frames({});
  pass(10);
  ASSERT_EQ(server(leader).shards().core(ShardId(0)).term(), term);
  ASSERT_EQ(received(cluster_.connect(third_, "reader", persistent_v5())), Texts{"gone"});
  cluster_.connect(third_, name, {});
}

TEST_F(Outage, two_nodes_apart_send_no_suback_while_the_others_serve_without_them) {
  TestClient& publisher = client(third_, 1);
  cluster_.split(one_, other_);
  pass(8);
  TestClient& reader = client(one_, 0);
  push_subscribe(reader, "a");
  pass(6);
  publish(publisher, "a");
  EXPECT_TRUE(is_accepted(publisher));
  EXPECT_FALSE(reader.has_packets());
  cluster_.mend();
  pass(6);
  EXPECT_TRUE(reader.has_packets());
}

TEST_F(Outage, a_node_that_a_suback_has_passed_over_no_longer_relies_on_witnesses) {
  ASSERT_NE(leader_of(0), leader_of(1));
  TestClient& reader = client(third_, 0);
  TestClient& publisher = client(kEdgePlace, 1);
  cluster_.hold(kEdgePlace, leader_of(0));
  push_subscribe(reader, "a");
  for (int step = 0; step < 1'200 && !reader.has_packets(); ++step) {
    cluster_.pass(std::chrono::milliseconds(5));
  }
  reader.expect<mqtt::Suback>();
  publish(publisher, "a");
  cluster_.mend();
  pass(3);
  EXPECT_TRUE(is_accepted(publisher));
  EXPECT_EQ(received(reader), Texts{"x"});
}

TEST_F(Outage, dead_witnesses_are_released_and_enrolled_again_when_they_return) {
  const auto enrolled = [&] {
    return server(third_).shards().replica(ShardId(1)).shard().lanes().enrolled().size();
  };
  EXPECT_EQ(enrolled(), 6U);
  kill_two();
  pass(10);
  EXPECT_EQ(enrolled(), 4U);
  cluster_.start(one_);
  pass(4);
  EXPECT_EQ(enrolled(), 5U);
}

TEST_F(Outage, a_retained_topic_is_read_while_another_shard_has_no_majority) {
  pass(kReadsOnceAfterSeconds);
  const std::string topic = name_in(1);
  publish(client(third_, 1), topic, "kept", true);
  kill_two();
  pass(10);
  for (const std::size_t place : {third_, kEdgePlace}) {
    TestClient& reader = subscriber(place, 1, topic);
    pass(1);
    EXPECT_EQ(received(reader), Texts{"kept"}) << place;
  }
}

// P-27: the client's own shard has ended nothing, and a batch with the old value may still arrive.
TEST_F(Outage, a_shard_learns_of_a_publish_that_was_given_up_before_its_client_writes_again) {
  const std::string topic = name_in(0);
  const std::string name = name_in(1);
  TestClient& before = cluster_.connect(third_, name, persistent_v5());
  kill_two();
  publish(before, topic, "old", true);
  pass(10);
  ASSERT_FALSE(before.open());
  cluster_.start(one_);
  pass(6);
  TestClient& moved = cluster_.connect(kEdgePlace, name, persistent_v5());
  publish(moved, topic, "new", true);
  pass(1);
  ASSERT_TRUE(is_accepted(moved));
  const auto& cutoffs = server(one_).shards().replica(ShardId(0)).shard().lanes().cutoffs();
  EXPECT_GT(cutoffs.find(server(third_).shards().identity().node, ShardId(0)).given_up, 0U);
}

}  // namespace
}  // namespace godwit::testkit
