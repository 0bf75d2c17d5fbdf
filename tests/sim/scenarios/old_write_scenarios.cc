// These scenarios check cutoffs (P-27), and the receivers and reads of retained values (P-10).
#include "broker/shard_server/backup/backup_intake.h"
#include "broker/shard_server/backup/backup_source.h"
#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

class OldWrites : public Scenario {
 protected:
  static void restore(const shard_server::Disk& from, shard_server::Disk& to) {
    const shard_server::BackupHeader header{.shard_count = shard_server::kShards,
                                            .is_clustered = true};
    shard_server::BackupSource source(from.store, header, HashKey());
    while (!source.has_read_all()) {
      ASSERT_TRUE(source.read_shard());
    }
    shard_server::BackupParser parser;
    parser.add(source.begin({}));
    while (const auto bytes = source.next().value()) {
      parser.add(*bytes);
    }
    ASSERT_TRUE(parser.next());  // This is the header.
    shard_server::BackupIntake intake(to.store, to.markers, header);
    while (const auto record = parser.next().value()) {
      ASSERT_TRUE(intake.take(*record));
    }
    ASSERT_TRUE(intake.finish({}, {}));
  }
};

TEST_F(OldWrites, a_restored_store_has_no_cutoffs_and_its_versions_go_on) {
  publish(client(0, 0), name_in(0), "x", true);
  cluster_.kill(2);
  pass(10);
  ASSERT_GT(server(0).shards().replica(ShardId(0)).shard().lanes().cutoffs().sum_of(NodeId(3)), 0U);
  shard_server::Disk disk;
  ASSERT_NO_FATAL_FAILURE(restore(cluster_.disk(0), disk));
  shard::Shard restored(shard::ShardSetup{.shard = ShardId(0)}, disk.store);
  ASSERT_TRUE(restored.load());
  EXPECT_EQ(restored.last_version(), 1U);
  EXPECT_TRUE(restored.lanes().cutoffs().nodes().empty());
}

// The value is routed before the subscription, and stored after its read. The leader of its topic
// has not learnt the route by then.
TEST_F(OldWrites, a_leader_without_a_lease_on_routes_sends_a_late_value_to_their_shard) {
  const std::size_t edge = shard_server::kNodes;
  cluster_.start_edge(edge);
  cluster_.await_ready(edge);
  pass(kReadsOnceAfterSeconds);
  const std::size_t of_sessions = leader_of(0);
  const std::size_t of_topic = leader_of(1);
  ASSERT_NE(of_sessions, of_topic);
  const std::string topic = name_in(1);
  TestClient& publisher = client(edge, 0);
  TestClient& reader = client(0 + 1 + 2 - of_sessions - of_topic, 0);
  cluster_.hold(edge, of_topic);
  cluster_.hold(of_sessions, of_topic, BrokerCluster::Streams::kFrames);
  publish(publisher, topic, "late", true);
  push_subscribe(reader, topic);
  pass(6);
  reader.expect<mqtt::Suback>();
  cluster_.mend();
  cluster_.hold(of_sessions, of_topic, BrokerCluster::Streams::kFrames);
  pass(2);
  cluster_.mend();
  pass(3);
  EXPECT_EQ(received(reader), Texts{"late"});
}

// The clients are at the node that leads neither their shard nor that of the topic.
class SlowCopies : public Scenario {
 protected:
  SlowCopies() { pass(kReadsOnceAfterSeconds); }
  void hold_copies() {
    cluster_.hold(of_topic_, of_sessions_, BrokerCluster::Streams::kPeerBatches);
  }

  const std::size_t of_sessions_ = leader_of(0);
  const std::size_t of_topic_ = leader_of(1);
  const std::size_t third_ = 0 + 1 + 2 - of_sessions_ - of_topic_;
  const std::string topic_ = name_in(1);
};

TEST_F(SlowCopies, one_for_a_former_subscriber_does_not_hide_the_newer_value) {
  TestClient& former = subscriber(third_, 0, topic_);
  TestClient& publisher = client(third_, 0);
  TestClient& reader = client(third_, 0);
  hold_copies();
  publish(publisher, topic_, "old", true);
  Bytes raw;
  cluster_.send(former, make_unsubscribe(raw, topic_, ++packet_ids_));
  publish(publisher, topic_, "new", true);
  push_subscribe(reader, topic_);
  cluster_.pass(std::chrono::milliseconds(200));
  cluster_.mend();
  pass(2);
  EXPECT_EQ(received(reader), (Texts{"old", "new"}));
}

TEST_F(SlowCopies, a_read_leaves_out_the_value_that_comes_live) {
  TestClient& publisher = client(of_topic_, 1);
  TestClient& reader = client(third_, 0);
  cluster_.hold(of_topic_, third_, BrokerCluster::Streams::kFrames);
  publish(publisher, topic_, "old", true);
  cluster_.subscribe(reader, topic_, mqtt::Qos::kAtLeastOnce);
  hold_copies();
  publish(publisher, topic_, "new", true);
  cluster_.mend();
  hold_copies();
  cluster_.pass(std::chrono::milliseconds(500));
  cluster_.mend();
  pass(2);
  EXPECT_EQ(received(reader), Texts{"new"});
}

TEST_F(OldWrites, a_read_of_one_topic_asks_one_shard_once) {
  pass(kReadsOnceAfterSeconds);
  const std::string topic = name_in(1);
  publish(client(0, 0), topic, "kept", true);
  const std::size_t before = cluster_.read_queries();
  TestClient& reader = subscriber((leader_of(1) + 1) % shard_server::kNodes, 0, topic);
  pass(1);
  EXPECT_EQ(received(reader), Texts{"kept"});
  EXPECT_EQ(cluster_.read_queries() - before, 1U);
}

TEST_F(OldWrites, a_resent_open_yields_to_a_newer_connection_at_another_node) {
  for (const ConnectSpec& spec : {ConnectSpec(), persistent_v5()}) {
    SCOPED_TRACE(spec.clean_start);
    const std::size_t leader = leader_of(0);
    const std::size_t slow = (leader + 1) % shard_server::kNodes;
    const std::string name = name_in(0);
    cluster_.hold(slow, leader, BrokerCluster::Streams::kPeerBatches);
    TestClient& older = cluster_.node(slow).open();
    older.send_connect(name, spec);
    const TestClient& newer = cluster_.connect(leader, name, spec);
    pass(1);  // A younger Open does not yield.
    cluster_.mend();
    cluster_.cut(slow, leader);  // The first Open is lost.
    cluster_.pass(std::chrono::milliseconds(50));
    cluster_.mend();
    pass(2);
    EXPECT_TRUE(newer.open());
    EXPECT_FALSE(older.open());
  }
}

}  // namespace
}  // namespace godwit::testkit
