// A message waits for a client only if the rules allow it both at its publish and at its delivery.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/unit/front/deployments.h"

namespace godwit {
namespace {

using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

class DeniedQueue : public Deployed {
 protected:
  using Topics = std::vector<std::string>;

  static std::shared_ptr<const access::Policy> own_topics() {
    return *access::Policy::parse(
        "allow everyone publish #\nallow everyone subscribe d/%c/#\n"
        "allow client all subscribe #\n",
        "rules");
  }
  void start_with(std::shared_ptr<const access::Policy> policy) {
    start({.limits = {.queue_messages_max = 2}, .policy = std::move(policy)});
  }
  void set_policy(const access::Policy& policy) {
    for (std::size_t place = 0; place < node_count(); ++place) {
      node(place).set_policy(policy);
    }
  }
  void subscribe_and_leave(std::string_view client_id) {
    TestClient& client = connect(client_id, persistent_v5());
    subscribe_to(client, "d/#");
    drop(client);
  }
  Topics waiting_for(std::string_view client_id) {
    return texts_of(connect(client_id, persistent_v5()).take_publishes());
  }
};

// There are six publishers, so that some share the subscriber's shard and some do not.
TEST_P(DeniedQueue, messages_for_others_push_nothing_out_however_they_come) {
  start_with(own_topics());
  subscribe_and_leave("all");
  publish(connect("first", ConnectSpec{}), "d/other/0");  // A later subscription is seen too.
  subscribe_and_leave("me");
  publish(connect("first", ConnectSpec{}), "d/me/1");
  publish(connect("first", ConnectSpec{}), "d/me/2", Qos::kExactlyOnce);
  ConnectSpec spec = persistent_v5();
  spec.will = testkit::WillSpec{.topic = "d/other/will", .qos = Qos::kAtLeastOnce};
  for (const char* id : {"p1", "p2", "p3", "p4", "p5", "p6"}) {
    TestClient& publisher = connect(id, spec);
    publish(publisher, "d/other/1");
    publish(publisher, "d/other/2", Qos::kExactlyOnce);
    drop(publisher);
  }
  EXPECT_EQ(metric("godwit_messages_dropped_total", "not_authorized"), 18);
  EXPECT_EQ(waiting_for("me"), (Topics{"d/me/1", "d/me/2"}));
  EXPECT_EQ(waiting_for("all"), (Topics{"d/other/2", "gone"}));
}

TEST_P(DeniedQueue, holds_for_a_connected_client_whose_window_is_full) {
  start_with(own_topics());
  ConnectSpec slow = persistent_v5();
  slow.receive_maximum = 1;
  TestClient& client = connect("me", slow);
  subscribe_to(client, "d/#");
  TestClient& publisher = connect("publisher", ConnectSpec{});
  for (const char* topic : {"d/me/1", "d/me/2", "d/other/1", "d/other/2"}) {
    publish(publisher, topic);
  }
  const mqtt::PacketId first = client.expect<mqtt::Publish>().packet_id;
  send(client, testkit::make_ack(mqtt::PacketType::kPuback, first));
  EXPECT_EQ(texts_of(client.take_publishes()), Topics{"d/me/2"});
}

TEST_P(DeniedQueue, follows_rules_that_change_while_the_client_is_away) {
  start_with(access::Policy::allow_all());
  subscribe_and_leave("me");
  TestClient& publisher = connect("publisher", ConnectSpec{});
  publish(publisher, "d/other/allowed");
  set_policy(*own_topics());
  publish(publisher, "d/other/denied");
  set_policy(*access::Policy::allow_all());
  publish(publisher, "d/other/allowed again");
  EXPECT_EQ(waiting_for("me"), (Topics{"d/other/allowed", "d/other/allowed again"}));
}

TEST_P(DeniedQueue, holds_over_a_restart) {
  start_with(own_topics());
  subscribe_and_leave("me");
  publish(connect("publisher", ConnectSpec{}), "d/me/1");
  publish(connect("publisher", ConnectSpec{}), "d/me/2");
  publish(connect("publisher", ConnectSpec{}), "d/other/1");
  restart();
  publish(connect("publisher", ConnectSpec{}), "d/other/2");
  EXPECT_EQ(waiting_for("me"), (Topics{"d/me/1", "d/me/2"}));
}

INSTANTIATE_TEST_SUITE_P(Everywhere, DeniedQueue,
                         testing::Values(Deployment::kStore, Deployment::kCluster),
                         name_of_deployment);

class DeniedQueueOfNodes : public DeniedQueue {};

// Nodes do not reload in the same moment.
TEST_P(DeniedQueueOfNodes, leaves_a_client_that_keeps_up_to_the_rules_of_its_node) {
  start_with(own_topics());
  TestClient& publisher = connect("publisher", ConnectSpec{});
  for (std::size_t place = 0; place < node_count(); ++place) {
    set_policy(*own_topics());
    node(place).set_policy(*access::Policy::allow_all());
    TestClient& client = node(place).open();
    answer_to(client, "me", ConnectSpec{});
    subscribe_to(client, "d/#");
    publish(publisher, "d/other/1");
    EXPECT_EQ(texts_of(client.take_publishes()), Topics{"d/other/1"}) << place;
  }
}

INSTANTIATE_TEST_SUITE_P(Everywhere, DeniedQueueOfNodes, testing::Values(Deployment::kCluster),
                         name_of_deployment);

}  // namespace
}  // namespace godwit
