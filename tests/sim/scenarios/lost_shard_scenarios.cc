// The others go on beside a lost shard: parked messages (P-30), clean sessions (P-31), loans
// (P-32), witnesses that restart, and reads of retained messages.

#include "tests/sim/scenarios/outage.h"

namespace godwit::testkit {
namespace {

class LostShard : public Outage {
 protected:
  LostShard() { loses_leader_ = true; }

  TestClient& clean_subscriber(std::size_t place, std::string_view filter) {
    TestClient& made = cluster_.connect(place, name_in(0), {});
    cluster_.subscribe(made, filter, mqtt::Qos::kAtLeastOnce);
    return made;
  }
  void expect_refused(TestClient& by, std::string_view topic) {
    publish(by, topic);
    ASSERT_TRUE(by.has_packets());
    EXPECT_EQ(by.find<mqtt::PublishAck>().reason_code, mqtt::ReasonCode::kQuotaExceeded);
  }
  // Leaves a session in shard 0 that wants the topic of wills.
  void leave_reader() {
    TestClient& reader = cluster_.connect(third_, reader_, persistent_v5());
    cluster_.subscribe(reader, "will", mqtt::Qos::kAtLeastOnce);
    reader.drop();
    pass(1);
  }
  void lose_device() {
    cluster_.connect(third_, device_, {.will = WillSpec{.qos = mqtt::Qos::kAtLeastOnce}}).drop();
    pass(1);
  }
  void restart_third() {
    client(third_, 1);  // This entry syncs the states that were saved before it.
    pass(1);
    cluster_.kill(third_);
    pass(1);
    cluster_.start(third_);
    cluster_.await_ready(third_);
    pass(6);
  }
  void cut_from_the_two(std::size_t place) {
    if (place != one_ && place != other_) {
      cluster_.cut(place, one_);
      cluster_.cut(place, other_);
    }
  }

  const std::string reader_ = name_in(0);
  const std::string device_ = name_in(1);
};

TEST_F(LostShard, its_clean_sessions_stop_counting_and_its_persistent_ones_do_not) {
  clean_subscriber(third_, "#");
  subscriber(third_, 0, "kept");
  kill_two();
  pass(10);
  for (const std::size_t place : {third_, kEdgePlace}) {
    TestClient& publisher = client(place, 1);
    publish(publisher, "other");
    EXPECT_TRUE(is_accepted(publisher)) << place;
    expect_refused(publisher, "kept");
  }
}

TEST_F(LostShard, a_clean_subscriber_that_was_left_out_gets_no_later_message) {
  TestClient& reader = clean_subscriber(leader_of(0), "a");
  cluster_.split(one_, other_);
  pass(10);
  TestClient& publisher = client(third_, 1);
  publish(publisher, "a", "missed");
  ASSERT_TRUE(is_accepted(publisher));
  ASSERT_TRUE(reader.open());
  cluster_.mend();
  pass(4);
  publish(publisher, "a", "later");
  EXPECT_FALSE(reader.open());
  EXPECT_EQ(received(reader), Texts());
}

TEST_F(LostShard, a_node_that_starts_has_the_stored_routes_of_clean_sessions) {
  TestClient& reader = clean_subscriber(one_, "a");
  pass(10);
  restart_third();
  publish(client(third_, 1), "a");
  EXPECT_EQ(received(reader), Texts{"x"});
}

TEST_F(LostShard, a_will_for_it_lets_its_client_in_and_arrives_later) {
  leave_reader();
  kill_two();
  pass(10);
  lose_device();
  cluster_.connect(kEdgePlace, device_, {});
  cluster_.start(one_);
  pass(10);
  EXPECT_EQ(received(cluster_.connect(third_, reader_, persistent_v5())), Texts{"gone"});
}

// At first only the edge node reaches the shard again, and the leader with the will does not.
TEST_F(LostShard, it_takes_a_parked_will_before_the_next_message_of_that_client) {
  leave_reader();
  cluster_.split(one_, other_);
  pass(8);
  lose_device();
  TestClient& device = cluster_.connect(kEdgePlace, device_, {});
  cluster_.mend();
  for (std::size_t place = 0; place < kEdgePlace; ++place) {
    cut_from_the_two(place);
  }
  pass(3);
  publish(device, "will", "back");
  cluster_.mend();
  pass(6);
  EXPECT_TRUE(is_accepted(device));
  EXPECT_EQ(received(cluster_.connect(third_, reader_, persistent_v5())), (Texts{"gone", "back"}));
}

TEST_F(LostShard, all_survivors_serve_after_one_of_them_has_restarted) {
  subscriber(third_, 0, "lost");
  kill_two();
  pass(10);
  ASSERT_NO_FATAL_FAILURE(restart_third());
  for (std::size_t place = 0; place <= kEdgePlace; ++place) {
    if (place != one_ && place != other_) {
      SCOPED_TRACE(place);
      EXPECT_TRUE(server(place).is_ready());
      TestClient& publisher = client(place, 1);
      publish(publisher, "live");
      EXPECT_TRUE(is_accepted(publisher));
      expect_refused(publisher, "lost");
    }
  }
}

// No witness vouches for a node that has restarted, so only its lenders hold the SUBACK back.
TEST_F(LostShard, no_suback_comes_while_a_loan_lasts) {
  cluster_.split(one_, other_);
  pass(10);
  TestClient& reader = client(one_, 0);
  ASSERT_NO_FATAL_FAILURE(restart_third());
  TestClient& publisher = client(third_, 1);
  push_subscribe(reader, "a");
  pass(6);
  cluster_.mend();
  cut_from_the_two(third_);
  for (int step = 0; step < 1'600 && !reader.has_packets(); ++step) {
    cluster_.pass(std::chrono::milliseconds(5));
  }
  reader.expect<mqtt::Suback>();
  publish(publisher, "a");
  cluster_.mend();
  pass(4);
  EXPECT_TRUE(is_accepted(publisher));
  EXPECT_EQ(received(reader), Texts{"x"});
}

// Above, the SUBACK comes after the loan even without a hold. So this looks at the lenders.
TEST_F(LostShard, its_lenders_confirm_no_route_that_the_borrower_lacks) {
  cluster_.split(one_, other_);
  pass(10);
  TestClient& reader = client(one_, 0);
  ASSERT_NO_FATAL_FAILURE(restart_third());
  push_subscribe(reader, "a");
  cluster_.mend();
  cluster_.cut_off(third_, true);
  pass(1);
  ASSERT_TRUE(server(third_).outages().is_lost(ShardId(0)));
  const auto borrowed = server(third_).shards().replica(ShardId(0)).applied();
  for (std::size_t place = 0; place < kEdgePlace; ++place) {
    if (place != one_ && place != other_ && place != third_) {
      const auto& lender = server(place).shards().replica(ShardId(0));
      EXPECT_GT(lender.routes_changed_at(), borrowed);
      EXPECT_LE(lender.known_routes(), borrowed);
    }
  }
}

TEST_F(LostShard, a_node_with_old_routes_loads_the_outline_of_a_follower_before_it_borrows) {
  TestClient& reader = client(third_, 0);
  cluster_.cut_off(kEdgePlace, true);
  push_subscribe(reader, "lost");
  pass(7);
  reader.expect<mqtt::Suback>();
  kill_two();
  cluster_.cut_off(kEdgePlace, false);
  pass(12);
  TestClient& publisher = client(kEdgePlace, 1);
  publish(publisher, "live");
  EXPECT_TRUE(is_accepted(publisher));
  expect_refused(publisher, "lost");
}

TEST_F(LostShard, a_read_gets_its_values_when_it_returns_and_the_others_at_once) {
  pass(kReadsOnceAfterSeconds);
  const std::string topic = name_in(0);
  publish(client(third_, 1), topic, "lost", true);
  publish(client(third_, 1), name_in(1), "live", true);
  pass(1);
  kill_two();
  pass(10);
  TestClient& of_all = subscriber(third_, 1, "#");
  TestClient& of_one = subscriber(third_, 1, topic);
  pass(1);
  EXPECT_EQ(received(of_all), Texts{"live"});
  EXPECT_EQ(received(of_one), Texts());
  cluster_.start(one_);
  pass(10);
  EXPECT_EQ(received(of_all), Texts{"lost"});
  EXPECT_EQ(received(of_one), Texts{"lost"});
}

// The disks of a BrokerCluster take no time, so this witness stands alone.
TEST(SlowWitness, loses_no_revocation_that_it_has_reported) {
  const NodeId node(2);
  const Instant start{std::chrono::hours(1)};
  const Instant later = start + std::chrono::minutes(1);
  shard_server::Witness before(1, start, 100);
  const auto revoked = before.answer(node, {}, start).epochs;
  Bytes disk = before.take_unstored().value();
  before.synced(disk);
  before.revoke(NodeId(1), {ShardId(0), node, 1});
  const Bytes unsynced = before.take_unstored().value();
  if (before.take_done(later).empty()) {
    disk = unsynced;
    before.synced(disk);
    ASSERT_EQ(before.take_done(later).size(), 1U);
  }
  shard_server::Witness restarted(1, later, 200);
  restarted.load(disk);
  EXPECT_NE(restarted.answer(node, {}, later).epochs, revoked);
}

}  // namespace
}  // namespace godwit::testkit
