// The messages of a shared group go straight to its members while they keep up (P-11).

#include <algorithm>
#include <map>
#include <numeric>

#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

using std::chrono::milliseconds;

ConnectSpec narrow(ConnectSpec spec = persistent_v5()) {
  spec.receive_maximum = 20;
  return spec;
}

// The group is in shard 0, and the publisher at the leader of shard 2.
class Straight : public Scenario {
 protected:
  Straight() : filter_(next_filter()), place_(leader_of(2)), publisher_(&client(place_, 2)) {}

  std::string next_filter() {
    for (;;) {
      std::string filter = "$share/" + name_in(0) + "/t";
      if (session::hash_of({3, 4}, TenantId(), filter) % shard_server::kShards == 0) {
        return filter;
      }
    }
  }
  TestClient& join(std::uint16_t shard, const ConnectSpec& spec = persistent_v5()) {
    TestClient& member = cluster_.connect(leader_of(shard), name_in(shard), spec);
    cluster_.subscribe(member, filter_, mqtt::Qos::kAtLeastOnce);
    return member;
  }
  // The client acknowledges all messages from now on.
  TestClient& works(TestClient& member) {
    got_.try_emplace(&member);
    return member;
  }
  // Publishes `each` messages in each step of 20 ms.
  void run(int steps, int each) {
    for (int step = 0; step < steps; ++step) {
      for (int one = 0; one < each; ++one) {
        publisher_->push(
            make_publish("t", std::to_string(sent_++), mqtt::Qos::kAtLeastOnce, ++packet_ids_));
      }
      cluster_.pass(milliseconds(20));
      for (auto& [member, numbers] : got_) {
        for (const mqtt::Publish& one : member->take_publishes()) {
          numbers.push_back(std::stoi(std::string(as_text(one.payload))));
          member->push(make_ack(mqtt::PacketType::kPuback, one.packet_id));
        }
      }
    }
  }
  void warm_up() {
    run(10, 4);
    run(5, 0);
    ASSERT_GT(sent("straight"), 0);
  }
  void expect_each_once() {
    run(40, 0);
    std::vector<int> all;
    for (const auto& [member, numbers] : got_) {
      all.insert(all.end(), numbers.begin(), numbers.end());
    }
    std::ranges::sort(all);
    std::vector<int> expected(sent_);
    std::iota(expected.begin(), expected.end(), 0);
    EXPECT_EQ(all, expected);
    EXPECT_EQ(publisher_->packets.size(), sent_);
    EXPECT_EQ(cluster_.node(place_).metric("godwit_shared_held_bytes"), 0);
  }
  void expect_each_once_in_order() {
    expect_each_once();
    for (const auto& [member, numbers] : got_) {
      EXPECT_TRUE(std::ranges::is_sorted(numbers));
    }
  }
  std::int64_t sent(std::string_view way) {
    return cluster_.node(place_).metric("godwit_shared_messages_total", way);
  }
  std::uint64_t entries(std::uint16_t shard) {
    return server(0).shards().replica(ShardId(shard)).applied().value();
  }

  std::string filter_;
  std::size_t place_;
  TestClient* publisher_;
  std::size_t sent_ = 0;
  std::map<TestClient*, std::vector<int>> got_;
};

TEST_F(Straight, the_shard_of_the_group_gets_no_entry_while_members_keep_up) {
  TestClient& one = works(join(1));
  works(join(2));
  warm_up();
  const std::uint64_t before = entries(0);
  run(20, 20);
  expect_each_once_in_order();
  EXPECT_EQ(entries(0), before);
  EXPECT_EQ(sent("queued"), 16);
  EXPECT_EQ(got_[&one].size(), sent_ / 2);
}

TEST_F(Straight, a_member_costs_as_many_entries_as_a_plain_subscriber) {
  const auto cost = [&] {
    const std::uint64_t before = entries(0) + entries(1) + entries(2);
    run(20, 1);
    run(5, 0);
    return entries(0) + entries(1) + entries(2) - before;
  };
  TestClient& member = works(join(1, ConnectSpec{}));
  warm_up();
  const std::uint64_t shared = cost();
  member.drop();
  works(subscriber(leader_of(1), 1, "t"));
  EXPECT_LE(shared, cost() + 2);  // The hints move a message to another turn now and then.
}

TEST_F(Straight, an_edge_node_sends_straight) {
  place_ = 3;
  cluster_.start_edge(place_);
  cluster_.await_ready(place_);
  publisher_ = &client(place_, 2);
  works(join(1));
  warm_up();
  expect_each_once_in_order();
}

TEST_F(Straight, other_receivers_in_the_shard_of_the_group_get_one_copy) {
  works(join(1));
  TestClient& other_group = subscriber(0, 1, next_filter());
  TestClient& plain = subscriber(0, 0, "t");
  warm_up();
  expect_each_once_in_order();
  EXPECT_EQ(received(other_group).size(), sent_);
  EXPECT_EQ(received(plain).size(), sent_);
}

TEST_F(Straight, a_message_waits_for_the_report_of_the_first_member) {
  subscriber(0, 0, "t");
  TestClient& member = works(client(leader_of(1), 1));
  cluster_.hold(leader_of(0), leader_of(1), BrokerCluster::Streams::kPeerBatches);
  push_subscribe(member, filter_);
  run(10, 0);
  run(5, 1);
  cluster_.mend();
  expect_each_once_in_order();
}

TEST_F(Straight, a_small_receive_maximum_keeps_the_group_in_its_shard) {
  ConnectSpec careful = persistent_v5();
  careful.receive_maximum = 5;
  works(join(1, careful));
  works(join(2));
  run(40, 2);
  expect_each_once_in_order();
  EXPECT_EQ(sent("straight"), 0);
}

TEST_F(Straight, bursts_wait_in_the_queue_of_a_narrow_member) {
  works(join(1, narrow()));
  warm_up();
  const std::uint64_t before = entries(0);
  run(1, 100);
  expect_each_once_in_order();
  EXPECT_EQ(entries(0), before);
  EXPECT_EQ(sent("queued"), 16);
}

TEST_F(Straight, another_message_in_the_queue_of_a_narrow_member_changes_no_order) {
  cluster_.subscribe(works(join(1, narrow())), "own", mqtt::Qos::kAtLeastOnce);
  warm_up();
  run(2, 60);
  publisher_->push(
      make_publish("own", std::to_string(sent_++), mqtt::Qos::kAtLeastOnce, ++packet_ids_));
  run(20, 10);
  expect_each_once_in_order();
}

TEST_F(Straight, a_narrow_member_that_stalls_keeps_only_its_window) {
  TestClient& stuck = join(1, narrow());
  TestClient& other = works(join(2));
  warm_up();
  run(10, 80);
  run(100, 0);
  EXPECT_EQ(got_[&other].size(), sent_ - 20);
  works(stuck);
  run(30, 4);
  expect_each_once();
  EXPECT_GT(got_[&stuck].size(), 60U);
}

TEST_F(Straight, the_queue_of_a_narrow_member_returns_after_a_restart_of_all_nodes) {
  join(1, narrow());
  run(10, 10);
  run(10, 0);
  ASSERT_EQ(publisher_->packets.size(), 100U);
  for (std::size_t place = 0; place < 3; ++place) {
    cluster_.kill(place);
    cluster_.start(place);
  }
  pass(15);
  EXPECT_EQ(received(join(2)).size(), 80U);
}

TEST_F(Straight, the_queue_of_a_narrow_member_returns_when_its_session_ends) {
  TestClient& leaving = join(1, narrow({}));
  works(join(2));
  warm_up();
  run(3, 40);
  leaving.drop();
  expect_each_once();
}

TEST_F(Straight, waits_for_what_the_group_has_given_out) {
  works(join(1));
  cluster_.hold(leader_of(0), leader_of(1), BrokerCluster::Streams::kPeerBatches);
  run(10, 4);
  cluster_.mend();
  expect_each_once_in_order();
  EXPECT_GT(sent("straight"), 0);
}

TEST_F(Straight, is_not_overtaken_through_the_shard_of_the_group) {
  works(join(1));
  warm_up();
  cluster_.hold(place_, leader_of(1), BrokerCluster::Streams::kPeerBatches);
  run(45, 1);
  cluster_.mend();
  expect_each_once_in_order();
  EXPECT_GT(sent("queued"), 16);
}

TEST_F(Straight, a_backlog_goes_first_and_then_the_way_is_straight_again) {
  TestClient& member = join(1);
  run(3, 400);
  run(40, 1);
  EXPECT_GT(sent("queued"), 200);
  const std::int64_t before = sent("straight");
  works(member);
  run(50, 1);
  expect_each_once_in_order();
  EXPECT_GT(sent("straight"), before);
}

TEST_F(Straight, a_stuck_member_is_skipped_and_its_messages_return_when_it_ends) {
  TestClient& stuck = join(1, ConnectSpec{});
  works(join(2));
  run(40, 40);
  EXPECT_LT(received(stuck).size(), 650U);
  EXPECT_EQ(sent("queued"), 16);
  stuck.drop();
  expect_each_once();
}

TEST_F(Straight, a_stale_hint_loses_nothing) {
  TestClient& leaving = join(1, ConnectSpec{});
  works(join(2));
  warm_up();
  leaving.drop();
  run(2, 0);
  run(5, 4);
  expect_each_once();
  EXPECT_GT(cluster_.node(leader_of(1)).metric("godwit_shared_returned_total"), 0);
}

TEST_F(Straight, a_new_member_gets_its_share) {
  works(join(1));
  warm_up();
  TestClient& late = works(join(2));
  run(1, 20);
  expect_each_once_in_order();
  EXPECT_EQ(got_[&late].size(), 10U);
}

}  // namespace
}  // namespace godwit::testkit
