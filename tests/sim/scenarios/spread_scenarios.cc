// A node keeps its promises while replicas come and go, and for the shards that it does not hold.
#include <set>

#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

class Spread : public Scenario {
 protected:
  void grow_to(std::size_t nodes) {
    cluster_.spread();
    for (std::size_t place = shard_server::kNodes; place < nodes; ++place) {
      cluster_.start(place);
    }
    cluster_.await_moves();
    pass(5);
    for (std::size_t place = 0; place < nodes; ++place) {
      (holds(place) ? holders_ : others_).push_back(place);
    }
    ASSERT_EQ(holders_.size(), 3U);
  }
  [[nodiscard]] bool holds(std::size_t place) { return server(place).shards().holds(ShardId(0)); }
  [[nodiscard]] NodeId id_at(std::size_t place) { return server(place).shards().identity().node; }
  void remove(std::size_t place) { server(others_[0]).members().ask_for({id_at(place)}); }

  std::vector<std::size_t> holders_;  // The places with a replica of shard 0.
  std::vector<std::size_t> others_;
};

// Raft frames are late, so the outline of the new node is ahead of its replica when that votes.
TEST_F(Spread, no_route_is_missing_while_a_vote_moves) {
  grow_to(4);
  const std::size_t leaving = holders_[holders_[0] == leader_of(0) ? 1 : 0];
  const std::size_t coming = others_[0];
  TestClient& reader = subscriber(leader_of(0), 0, "0");
  const std::vector publishers{&client(leaving, 1), &client(coming, 1)};
  cluster_.delay_frames_to(coming, std::chrono::milliseconds(300));
  remove(leaving);
  std::size_t published = 0;
  std::size_t arrived = 0;
  int subscribed = 0;
  const auto step = [&] {
    cluster_.pass(std::chrono::milliseconds(5));
    for (const mqtt::Publish& one : reader.take_publishes()) {
      reader.push(make_ack(mqtt::PacketType::kPuback, one.packet_id));
      ++arrived;
    }
    if (reader.has_packets() && holds(leaving)) {
      reader.expect<mqtt::Suback>();
      push_subscribe(reader, std::to_string(++subscribed + 1));
    }
  };
  for (int steps = 0; steps < 2'000 && !holds(coming); ++steps) {
    step();
  }
  push_subscribe(reader, "1");
  for (; published < 4'000 && holds(leaving); step()) {
    for (TestClient* one : publishers) {
      one->push(
          make_publish(std::to_string(subscribed), "x", mqtt::Qos::kAtLeastOnce, ++packet_ids_));
      ++published;
    }
  }
  for (int steps = 0; steps < 1'000 && arrived < published; ++steps) {
    step();
  }
  EXPECT_FALSE(holds(leaving));
  EXPECT_GT(subscribed, 10);
  EXPECT_EQ(arrived, published);
}

TEST_F(Spread, routes_groups_and_retained_messages_can_end_after_a_move) {
  const std::string gone = name_in(0);
  TestClient& reader = subscriber(0, 0, "a/plain");
  cluster_.subscribe(reader, "$share/g/a/shared", mqtt::Qos::kAtLeastOnce);
  publish(reader, gone, "gone", true);
  publish(reader, name_in(0), "kept", true);
  grow_to(5);
  const std::size_t leaving = holders_.back();
  remove(leaving);
  pass(8);
  ASSERT_FALSE(holds(leaving));
  cluster_.stop(leaving);
  std::vector<TestClient*> publishers;
  for (const std::size_t place : {holders_[0], holders_[1], others_[0], others_[1]}) {
    publishers.push_back(&client(place, 1));
  }
  const auto publish_both = [&] {
    for (TestClient* one : publishers) {
      publish(*one, "a/plain");
      publish(*one, "a/shared");
    }
  };
  publish_both();
  EXPECT_EQ(received(reader).size(), 8U);

  publish(reader, gone, "", true);
  for (const char* filter : {"a/plain", "$share/g/a/shared"}) {
    Bytes raw;
    cluster_.send(reader, make_unsubscribe(raw, filter));
  }
  pass(5);  // The shards forget the node that has left.
  const auto entries = [&] {
    std::uint64_t sum = 0;
    for (const shard_server::KnownShard& known : server(holders_[0]).shards().known()) {
      sum += known.applied().value();
    }
    return sum;
  };
  const std::uint64_t before = entries();
  publish_both();
  EXPECT_EQ(entries(), before);
  for (TestClient* one : publishers) {
    one->packets.clear();
    cluster_.subscribe(*one, "+", mqtt::Qos::kAtLeastOnce);
    EXPECT_EQ(received(*one), Texts{"kept"});
  }
}

TEST_F(Spread, a_replica_that_has_moved_takes_the_time_of_its_shard) {
  cluster_.disk(3).wall_ahead = std::chrono::hours(24);
  grow_to(4);
  const records::ShardTime time = server(holders_[0]).shards().replica(ShardId(0)).shard().time();
  ASSERT_GT(server(3).shards().holdings().shards, 0);
  for (const shard_server::LocalShard& local : server(3).shards()) {
    EXPECT_LT(local.replica->clock().at(cluster_.now()) - time, std::chrono::minutes(1));
  }
}

TEST_F(Spread, a_namesake_gets_no_session_that_is_newer_than_the_outline) {
  grow_to(4);
  ConnectSpec spec = persistent_v5();
  spec.user_name = "alice";
  const std::string id = name_in(0);
  const auto resumes = [&] {
    TestClient& one = cluster_.node(others_[0]).open();
    one.push_connect(id, spec);
    for (int step = 0; step < 200 && !one.has_packets(); ++step) {
      cluster_.pass(std::chrono::milliseconds(5));
    }
    return one.expect<mqtt::Connack>().session_present;
  };
  ASSERT_FALSE(resumes());
  ASSERT_TRUE(resumes());
  for (std::size_t place = 0; place < 4; ++place) {
    server(place).shards().change_users({{"alice", "one"}}, {{"alice", "two"}});
  }
  EXPECT_FALSE(resumes());
}

TEST_F(Spread, a_will_waits_for_a_leader_that_has_all_stored_users_and_rules) {
  TestClient& reader = subscriber(0, 1, "will");
  for (const std::size_t place : {0U, 1U, 2U}) {
    server(place).use(nullptr, true);
  }
  cluster_.connect(0, name_in(0), {.will = WillSpec()}).drop();
  pass(1);
  EXPECT_FALSE(reader.has_packets());
  server((leader_of(0) + 1) % 3).use(nullptr, false);
  pass(5);
  EXPECT_EQ(received(reader), Texts{"gone"});
}

TEST_F(Spread, three_dead_nodes_of_seven_hold_up_no_suback_if_three_witnesses_live) {
  grow_to(7);
  const std::set<NodeId>& witnesses =
      server(holders_[0]).shards().replica(ShardId(0)).shard().lanes().witnesses();
  EXPECT_EQ(witnesses.size(), 5U);
  TestClient& reader = client(holders_[0], 0);
  std::stable_partition(others_.begin(), others_.end(),
                        [&](std::size_t place) { return witnesses.contains(id_at(place)); });
  for (std::size_t index = 1; index < others_.size(); ++index) {
    cluster_.kill(others_[index]);
  }
  push_subscribe(reader, "a");
  pass(7);
  reader.expect<mqtt::Suback>();
}

}  // namespace
}  // namespace godwit::testkit
