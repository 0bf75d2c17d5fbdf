// These tests cover how a shared group spreads the messages that its members get at QoS 0.

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"
#include "tests/unit/front/deployments.h"

namespace godwit {
namespace {

using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::make_publish;
using testkit::TestClient;

class Spread : public Deployed {
 protected:
  // Four members are on three nodes, so that one node has two.
  void gather(routing::ShareStrategy strategy = routing::ShareStrategy::kRoundRobin,
              const ConnectSpec& spec = {}) {
    testkit::WorldOptions options{.share_strategy = strategy};
    options.limits.write_buffer_max = 1'000;
    start(options);
    members_.clear();
    for (const char* name : {"a", "b", "c", "d"}) {
      members_.push_back(&connect(name, spec));
      Bytes raw;
      send(*members_.back(), testkit::make_subscribe(raw, "$share/g/+"));
    }
    publisher_ = &connect("publisher", {});
  }
  // Each message has its own topic and 100 bytes. Three are on their way at a time.
  void publish_many(std::uint16_t count, Qos qos = Qos::kAtMostOnce) {
    for (std::uint16_t id = 1; id <= count; ++id) {
      publisher_->send(
          make_publish(std::to_string(id), std::string(100, 'x'), qos, testkit::id_for(qos, id)));
      if (id % 3 == 0) {
        pass(std::chrono::milliseconds(5));
      }
    }
    pass();
  }
  using Topics = std::multiset<std::string>;
  std::vector<Topics> take_topics() {
    std::vector<Topics> all;
    for (TestClient* member : members_) {
      member->go_on_reading();
      pass();
      Topics& its = all.emplace_back();
      for (const mqtt::Publish& one : member->take_publishes()) {
        its.emplace(one.topic.text());
      }
    }
    return all;
  }
  // Returns how many messages the members have got, and expects that none came twice.
  std::int64_t take_count() {
    std::set<std::string> all;
    for (Topics& its : take_topics()) {
      all.merge(its);
      EXPECT_EQ(its, Topics());
    }
    return std::ssize(all);
  }
  void expect_equal_shares(Qos qos = Qos::kAtMostOnce) {
    publish_many(20, qos);
    for (const Topics& its : take_topics()) {
      EXPECT_EQ(its.size(), 5U);
    }
  }
  void stop_reading(std::size_t members) {
    for (std::size_t place = 0; place < members; ++place) {
      members_[place]->stop_reading();
    }
  }

  std::vector<TestClient*> members_;
  TestClient* publisher_ = nullptr;
};

TEST_P(Spread, members_take_turns_whatever_the_publishers_qos) {
  gather();
  for (const Qos qos : testkit::kEveryQos) {
    expect_equal_shares(qos);
  }
}

TEST_P(Spread, one_member_that_reads_is_enough_and_the_others_come_back) {
  gather();
  for (const Qos qos : {Qos::kAtMostOnce, Qos::kAtLeastOnce}) {
    stop_reading(3);
    publish_many(90, qos);
    EXPECT_EQ(take_count(), 90);
    expect_equal_shares();
  }
}

TEST_P(Spread, drops_are_counted_if_nobody_reads) {
  gather();
  stop_reading(4);
  publish_many(90);
  EXPECT_EQ(take_count(), 40);
  EXPECT_EQ(metric("godwit_messages_dropped_total", "write_buffer_full"), 50);
}

TEST_P(Spread, a_message_that_all_refuse_is_dropped_once) {
  gather(routing::ShareStrategy::kRoundRobin, {.maximum_packet_size = 90});
  publish_many(9);
  EXPECT_EQ(metric("godwit_messages_dropped_total", "refused_by_share"), 9);
}

TEST_P(Spread, a_topic_has_one_member_from_all_nodes_unless_that_is_full) {
  gather(routing::ShareStrategy::kHashTopic);
  publish_many(90);
  const std::vector<Topics> first = take_topics();
  for (const Topics& its : first) {
    EXPECT_GT(its.size(), 10U);
  }
  stop_reading(3);
  publish_many(90);
  EXPECT_EQ(take_count(), 90);
  publisher_ = &connect("another", {});
  publish_many(90);
  EXPECT_EQ(take_topics(), first);
}

TEST_P(Spread, a_publisher_has_one_member_from_all_nodes) {
  gather(routing::ShareStrategy::kHashClient);
  publish_many(6);
  const std::vector<Topics> first = take_topics();
  EXPECT_EQ(std::ranges::count(first, Topics()), 3);
  publisher_ = &connect("publisher", {});
  publish_many(6);
  EXPECT_EQ(take_topics(), first);
}

TEST_P(Spread, a_message_that_may_not_wait_reaches_any_member) {
  gather();
  for (const char* topic : {"1", "2", "3", "4"}) {
    mqtt::Publish brief = make_publish(topic, "x");
    brief.message_expiry_interval = 0;
    send(*publisher_, brief);
  }
  EXPECT_EQ(take_count(), 4);
}

INSTANTIATE_TEST_SUITE_P(On, Spread, testing::Values(Deployment::kStore, Deployment::kCluster),
                         name_of_deployment);

TEST_F(Cluster, members_have_no_turn_at_qos_0_while_their_node_is_out_of_reach) {
  TestClient& far = cluster_.connect(0, "far", {});
  TestClient& near = cluster_.connect(1, "near", {});
  TestClient& publisher = cluster_.connect(2, "publisher", {});
  cluster_.subscribe(far, "$share/g/a", Qos::kAtMostOnce);
  cluster_.subscribe(near, "$share/g/a", Qos::kAtMostOnce);
  const auto share_of_near = [&] {
    cluster_.pass(std::chrono::seconds(4));
    for (int i = 0; i < 4; ++i) {
      cluster_.send(publisher, make_publish("a", "x"));
    }
    return near.take_publishes().size();
  };
  cluster_.cut(0, 2);
  cluster_.pass(std::chrono::seconds(1));
  cluster_.mend();
  EXPECT_EQ(share_of_near(), 2U);
  cluster_.kill(0);
  EXPECT_EQ(share_of_near(), 4U);
}

TEST_F(Cluster, a_message_at_qos_0_goes_on_if_the_last_member_of_its_node_has_left) {
  TestClient& leaves = cluster_.connect(0, "leaves", {});
  TestClient& stays = cluster_.connect(1, "stays", {});
  TestClient& publisher = cluster_.connect(2, "publisher", {});
  cluster_.subscribe(leaves, "$share/g/a", Qos::kAtMostOnce);
  cluster_.subscribe(stays, "$share/g/a", Qos::kAtMostOnce);
  leaves.drop();
  publisher.send(make_publish("a", "1"));
  cluster_.send(publisher, make_publish("a", "2"));
  EXPECT_EQ(stays.take_publishes().size(), 2U);
}

}  // namespace
}  // namespace godwit
