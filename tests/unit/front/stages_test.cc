// These tests check which time each stage gets, and which messages get spans.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>

#include "base/encoding/hex.h"
#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::Qos;
using testkit::make_publish;
using testkit::TestClient;

std::uint64_t count_of(const Histogram::Totals& totals) {
  return std::reduce(totals.counts.begin(), totals.counts.end());
}

class KeptSpans final : public session::SpanSink {
 public:
  bool admit() override { return is_open; }
  void add(session::Span span) override { all.push_back(std::move(span)); }

  bool is_open = true;
  std::vector<session::Span> all;
};

TEST(Stages, an_acknowledgement_counts_when_it_is_sent_however_the_message_went) {
  for (const auto& [qos, spec] : {std::pair(Qos::kAtLeastOnce, testkit::ConnectSpec{}),
                                  std::pair(Qos::kExactlyOnce, testkit::persistent_v5())}) {
    testkit::BrokerCluster cluster;
    cluster.subscribe(cluster.connect(1, "reader", testkit::persistent_v5()), "t", qos);
    TestClient& publisher = cluster.connect(0, "publisher", spec);
    cluster.cut_off(0, true);
    cluster.send(publisher, make_publish("t", "x", qos, 1));
    EXPECT_EQ(count_of(cluster.node(0).stage(Stage::kRouted)), 1U);
    EXPECT_EQ(count_of(cluster.node(0).stage(Stage::kAcknowledged)), 0U);
    cluster.cut_off(0, false);
    cluster.pass(std::chrono::seconds(3));
    publisher.expect<mqtt::PublishAck>();
    EXPECT_EQ(count_of(cluster.node(0).stage(Stage::kAcknowledged)), 1U);
    EXPECT_GE(cluster.node(0).stage(Stage::kAcknowledged).seconds, 0.19);
    EXPECT_EQ(count_of(cluster.node(1).stage(Stage::kDelivered)), 1U);
  }
}

TEST(Stages, a_commit_waits_for_other_nodes_and_a_sync_does_not) {
  testkit::BrokerCluster cluster;
  cluster.subscribe(cluster.connect(0, "reader", testkit::persistent_v5()), "t", Qos::kAtLeastOnce);
  // One of these is at the shard's leader, which proposes its message without any other node.
  const std::array publishers{&cluster.connect(0, "a", {}), &cluster.connect(1, "b", {}),
                              &cluster.connect(2, "c", {})};
  const auto total = [&](Stage stage) {
    return cluster.node(0).stage(stage).seconds + cluster.node(1).stage(stage).seconds +
           cluster.node(2).stage(stage).seconds;
  };
  const double synced = total(Stage::kSynced);
  const double committed = total(Stage::kCommitted);
  for (const bool is_cut_off : {true, false}) {
    cluster.cut_off(0, is_cut_off);
    cluster.cut_off(1, is_cut_off);
    for (TestClient* publisher : publishers) {
      publisher->send(make_publish("t", "x", Qos::kAtLeastOnce, is_cut_off ? 1 : 2));
    }
    cluster.pass(std::chrono::milliseconds(is_cut_off ? 200 : 3'000));
  }
  EXPECT_LT(total(Stage::kSynced) - synced, 0.05);
  EXPECT_GT(total(Stage::kCommitted) - committed, 0.15);
}

TEST(Stages, a_delivery_counts_the_time_in_a_queue_and_a_retained_message_does_not_count) {
  testkit::FrontWorld world;
  TestClient& away = world.connect("reader", testkit::persistent_v5());
  subscribe(away, "t", {.qos = Qos::kAtLeastOnce});
  away.drop();
  mqtt::Publish publish = make_publish("t", "x", Qos::kAtLeastOnce, 1);
  publish.retain = true;
  world.connect("publisher").send(publish);
  world.advance(std::chrono::seconds(7));
  world.connect("reader", testkit::persistent_v5());
  TestClient& late = world.connect("late");
  subscribe(late, "t");
  EXPECT_EQ(late.take_publishes().size(), 1U);
  EXPECT_EQ(count_of(world.stage(Stage::kDelivered)), 1U);
  EXPECT_NEAR(world.stage(Stage::kDelivered).seconds, 7, 0.01);
}

TEST(Stages, spans_follow_the_publishers_decision_and_else_the_setting) {
  KeptSpans spans;
  testkit::FrontWorld world({.spans = &spans, .untraced_one_in = 3});
  subscribe(world.connect("reader"), "t");
  TestClient& publisher = world.connect("publisher", testkit::FrontWorld::v5_connect());
  const std::string trace(32, 'a');
  const auto publish = [&](const std::string& flags) {
    Bytes properties;
    mqtt::PropertiesWriter(properties)
        .pair("traceparent", "00-" + trace + "-bbbbbbbbbbbbbbbb-" + flags);
    mqtt::Publish packet = make_publish("t", "x", Qos::kAtMostOnce, 0);
    packet.properties = mqtt::PropertiesView::from_checked(properties);
    publisher.send(packet);
    return std::exchange(spans.all, {});
  };
  for (int round = 0; round < 10; ++round) {
    EXPECT_THAT(publish("00"), testing::IsEmpty());
    const auto both = publish("01");
    ASSERT_EQ(both.size(), 2U);
    EXPECT_EQ(both[0].client_id + ' ' + both[1].client_id, "publisher reader");
    EXPECT_EQ(to_hex(both[1].parent.trace), trace);
    EXPECT_EQ(publish("bad").size(), round % 3 == 2 ? 1U : 0U);
  }
  spans.is_open = false;
  EXPECT_THAT(publish("01"), testing::IsEmpty());
}

TEST(Stages, a_publisher_that_leaves_before_its_acknowledgement_has_a_failed_span) {
  KeptSpans spans;
  testkit::BrokerCluster cluster({.spans = &spans, .untraced_one_in = 1});
  cluster.subscribe(cluster.connect(1, "reader", testkit::persistent_v5()), "t", Qos::kAtLeastOnce);
  TestClient& publisher = cluster.connect(0, "publisher", {});
  cluster.cut_off(0, true);
  cluster.send(publisher, make_publish("t", "x", Qos::kAtLeastOnce, 1));
  publisher.drop();
  ASSERT_EQ(spans.all.size(), 1U);
  EXPECT_TRUE(spans.all.front().is_unacknowledged);
  EXPECT_EQ(count_of(cluster.node(0).stage(Stage::kAcknowledged)), 0U);
}

}  // namespace
}  // namespace godwit
