// These tests check that clients see one broker, whichever node they connect to.

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

using mqtt::PacketId;
using mqtt::PacketType;
using mqtt::Qos;
using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

class Subscribed : public Cluster, public testing::WithParamInterface<Qos> {};

// A subscriber with any QoS and any kind of session gets each message from other nodes once.
TEST_P(Subscribed, gets_messages_of_other_nodes) {
  TestClient& clean = cluster_.connect(0, "clean", ConnectSpec{});
  TestClient& kept = cluster_.connect(1, "kept", persistent_v5());
  cluster_.subscribe(clean, "a/+", GetParam());
  cluster_.subscribe(kept, "a/+", GetParam());
  for (const ConnectSpec& spec : {ConnectSpec{}, persistent_v5()}) {
    publish_three(cluster_.connect(2, "publisher", spec), "a/b");
    EXPECT_EQ(texts_of(clean.take_publishes()), (Texts{"0", "1", "2"}));
    EXPECT_EQ(texts_of(kept.take_publishes()), (Texts{"0", "1", "2"}));
  }
}
INSTANTIATE_TEST_SUITE_P(AtEachQos, Subscribed,
                         testing::Values(Qos::kAtMostOnce, Qos::kAtLeastOnce, Qos::kExactlyOnce));

TEST_F(Cluster, subscriptions_change_what_comes) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  for (const Qos qos : {Qos::kAtLeastOnce, Qos::kAtMostOnce, Qos::kExactlyOnce}) {
    cluster_.subscribe(subscriber, "a", qos);
    publish_three(publisher, "a");
    EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"0", "1", "2"}));
  }
  Bytes raw;
  cluster_.send(subscriber, testkit::make_unsubscribe(raw, "a"));
  publish_three(publisher, "a");
  EXPECT_EQ(subscriber.take_publishes().size(), 0U);
}

TEST_F(Cluster, a_node_that_comes_back_knows_who_subscribes) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a", Qos::kAtMostOnce);
  cluster_.kill(2);
  cluster_.start(2);
  cluster_.pass(std::chrono::seconds(6));
  publish_three(cluster_.connect(2, "publisher", ConnectSpec{}), "a");
  EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"0", "1", "2"}));
}

// P-10.
TEST_P(Subscribed, gets_what_is_retained_at_any_node) {
  TestClient& publisher = cluster_.connect(0, "publisher", ConnectSpec{});
  for (const Qos qos : {Qos::kAtMostOnce, Qos::kAtLeastOnce, Qos::kExactlyOnce}) {
    const std::string topic = "a/" + std::to_string(static_cast<int>(qos));
    auto publish = make_publish(topic, "x", qos, static_cast<std::uint16_t>(qos));
    publish.retain = true;
    cluster_.send(publisher, publish);
  }
  for (const std::size_t node : {0U, 1U, 2U}) {
    const std::string name = "subscriber" + std::to_string(node);
    TestClient& exact = cluster_.connect(node, name, ConnectSpec{});
    cluster_.subscribe(exact, "a/1", GetParam());
    EXPECT_EQ(texts_of(exact.take_publishes()), Texts{"x"});
    TestClient& all = cluster_.connect(node, name + "all", persistent_v5());
    cluster_.subscribe(all, "a/#", GetParam());
    EXPECT_EQ(texts_of(all.take_publishes()), (Texts{"x", "x", "x"}));
  }
}

// P-10: retained messages come with the state of a shard, from the log or from another node.
TEST_F(Cluster, a_node_that_comes_back_knows_what_is_retained) {
  TestClient& publisher = cluster_.connect(0, "publisher", ConnectSpec{});
  const auto retain = [&](std::string_view topic, std::string_view payload) {
    auto publish = make_publish(topic, payload, Qos::kAtLeastOnce, 1);
    publish.retain = true;
    cluster_.send(publisher, publish);
    EXPECT_EQ(publisher.find<mqtt::PublishAck>().type, PacketType::kPuback);
  };
  retain("a/1", "old");
  retain("a/2", "gone");
  cluster_.kill(2);
  cluster_.pass(std::chrono::seconds(6));
  retain("a/1", "new");
  retain("a/2", "");
  for (int i = 0; i < 50; ++i) {  // More entries than the logs keep.
    retain("a/1", "new");
  }
  cluster_.start(2);
  cluster_.pass(std::chrono::seconds(6));
  TestClient& subscriber = cluster_.connect(2, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a/#", Qos::kAtLeastOnce);
  EXPECT_EQ(texts_of(subscriber.take_publishes()), Texts{"new"});
}

// P-11: each message goes to one member, whoever publishes it at whichever node.
TEST_P(Subscribed, shares_messages_with_members_at_other_nodes) {
  std::vector<TestClient*> members;
  for (const std::size_t node : {0U, 1U, 2U}) {
    const std::string name = "member" + std::to_string(node);
    members.push_back(&cluster_.connect(node, name, node == 1 ? persistent_v5() : ConnectSpec{}));
    cluster_.subscribe(*members.back(), "$share/g/a/+", GetParam());
  }
  std::vector<std::string> heard;
  for (const std::size_t node : {0U, 1U, 2U}) {
    TestClient& publisher =
        cluster_.connect(node, "publisher" + std::to_string(node), persistent_v5());
    publish_three(publisher, "a/b");
  }
  for (TestClient* member : members) {
    const Texts texts = texts_of(member->take_publishes());
    EXPECT_GE(texts.size(), 1U);
    heard.insert(heard.end(), texts.begin(), texts.end());
  }
  std::sort(heard.begin(), heard.end());
  EXPECT_EQ(heard, (Texts{"0", "0", "0", "1", "1", "1", "2", "2", "2"}));
}

// Publishers are at a node without members.
TEST_P(Subscribed, shares_messages_from_afar) {
  for (const std::size_t node : {0U, 1U}) {
    TestClient& member = cluster_.connect(node, "member" + std::to_string(node), ConnectSpec{});
    cluster_.subscribe(member, "$share/g/a", GetParam());
    publish_three(cluster_.connect(2, "publisher", node == 0 ? ConnectSpec{} : persistent_v5()),
                  "a");
    EXPECT_EQ(texts_of(member.take_publishes()), (Texts{"0", "1", "2"}));
    cluster_.send(member, mqtt::Disconnect{});
  }
}

// MQTT-3.8.4-8: a member that has just asked for QoS 1 gets no message by the path that does not
// store messages.
TEST_F(Cluster, a_new_group_gets_nothing_at_a_lower_qos) {
  for (const std::size_t node : {0U, 1U, 2U}) {
    const std::string topic = std::to_string(node);
    TestClient& member = cluster_.connect(node, "member" + topic, ConnectSpec{});
    TestClient& publisher = cluster_.connect(node, "publisher" + topic, ConnectSpec{});
    Bytes raw;
    member.send(testkit::make_subscribe(raw, "$share/g/" + topic, {.qos = Qos::kAtLeastOnce}));
    cluster_.send(publisher, make_publish(topic, "1", Qos::kAtLeastOnce, 1));
    cluster_.send(publisher, make_publish(topic, "2", Qos::kAtLeastOnce, 2));
    const std::vector<mqtt::Publish> heard = member.take_publishes();
    EXPECT_FALSE(heard.empty());
    for (const mqtt::Publish& publish : heard) {
      EXPECT_EQ(publish.qos, Qos::kAtLeastOnce) << testkit::text_of(publish);
    }
  }
}

// P-1: a node that has just started does not know the groups of a shard without a leader.
TEST_F(Cluster, groups_get_what_is_published_at_a_node_as_it_starts) {
  cluster_.kill(2);
  cluster_.pass(std::chrono::seconds(6));
  std::vector<TestClient*> members;
  for (const std::string topic : {"0", "1", "2", "3", "4", "5", "6", "7"}) {
    members.push_back(&cluster_.connect(0, "member" + topic, ConnectSpec{}));
    cluster_.subscribe(*members.back(), "$share/g/" + topic, Qos::kAtLeastOnce);
  }
  cluster_.start(2);
  cluster_.kill(1);
  std::vector<TestClient*> publishers;
  for (int i = 0; i < 40; ++i) {
    TestClient& publisher = cluster_.node(2).open();
    publishers.push_back(&publisher);
    publisher.send_connect("publisher" + std::to_string(i), ConnectSpec{});
    publisher.send(make_publish(std::to_string(i % 8), "x", Qos::kAtLeastOnce, 1));
    cluster_.pass(std::chrono::milliseconds(50));
  }
  cluster_.pass(std::chrono::seconds(12));
  for (TestClient* publisher : publishers) {
    EXPECT_EQ(publisher->expect<mqtt::Connack>().reason_code, ReasonCode::kSuccess);
    EXPECT_EQ(publisher->find<mqtt::PublishAck>().type, PacketType::kPuback);
  }
  for (TestClient* member : members) {
    const std::vector<mqtt::Publish> heard = member->take_publishes();
    EXPECT_EQ(heard.size(), 5U);
    // A lower QoS would mean that the message took a path on which it can be lost.
    EXPECT_TRUE(std::ranges::all_of(
        heard, [](const mqtt::Publish& one) { return one.qos == Qos::kAtLeastOnce; }));
  }
}

TEST_F(Cluster, members_of_a_dead_node_leave_their_share_to_others) {
  TestClient& lost = cluster_.connect(0, "lost", ConnectSpec{});
  cluster_.subscribe(lost, "$share/g/a", Qos::kAtLeastOnce);
  cluster_.subscribe(cluster_.connect(1, "left", ConnectSpec{}), "$share/g/a", Qos::kAtLeastOnce);
  TestClient& publisher = cluster_.connect(2, "publisher", persistent_v5());
  cluster_.kill(0);
  for (std::uint16_t id = 1; id <= 4; ++id) {
    cluster_.send(publisher, make_publish("a", std::to_string(id), Qos::kAtLeastOnce, id));
  }
  cluster_.pass(std::chrono::seconds(12));
  TestClient& heir = cluster_.connect(2, "heir", ConnectSpec{});
  cluster_.subscribe(heir, "$share/g/a", Qos::kAtLeastOnce);
  EXPECT_EQ(cluster_.node(1).metric("godwit_publish_sent_total", "1"), 4);
}

// P-12: this also holds if no session outlives its connection.
TEST_F(Cluster, a_client_id_has_one_connection) {
  TestClient& first = cluster_.connect(0, "twin", ConnectSpec{});
  TestClient& second = cluster_.connect(1, "twin", ConnectSpec{});
  EXPECT_EQ(first.expect<mqtt::Disconnect>().reason_code, ReasonCode::kSessionTakenOver);
  EXPECT_TRUE(first.closed);
  EXPECT_TRUE(second.open());
}

// P-9: the confirmation of the fence comes long after the request, and can be lost separately. The
// third node leads the shard of some of these clients.
TEST_F(Cluster, whoever_waits_for_a_former_connection_is_let_in_whatever_is_lost) {
  for (const std::string_view id : {"0", "1", "2", "3", "4", "5"}) {
    cluster_.connect(0, id, persistent_v5());
    cluster_.cut(0, 2);
    TestClient& client = cluster_.node(1).open();
    client.send_connect(id, persistent_v5());
    cluster_.pass(std::chrono::milliseconds(200));
    cluster_.cut(1, 2);
    cluster_.pass(std::chrono::milliseconds(500));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(3));
    EXPECT_TRUE(client.open()) << "client " << id;
    EXPECT_TRUE(client.find<mqtt::Connack>().session_present) << "client " << id;
  }
}

// MQTT-3.14.4-1: the server closes the connection. The first connection of a thread is number 0.
TEST_F(Cluster, whoever_says_goodbye_is_let_go) {
  for (const char* name : {"first", "second"}) {
    TestClient& client = cluster_.connect(0, name, ConnectSpec{});
    cluster_.send(client, mqtt::Disconnect{});
    EXPECT_TRUE(client.closed) << name;
  }
}

// MQTT-3.1.2-10: the shard may first learn of the DISCONNECT at one node, or of the next CONNECT at
// another node.
TEST_F(Cluster, a_client_that_said_goodbye_and_is_back_at_once_has_no_will) {
  TestClient& watcher = cluster_.connect(2, "watcher", ConnectSpec{});
  cluster_.subscribe(watcher, "will", Qos::kAtLeastOnce);
  for (const ConnectSpec& kind : {ConnectSpec{}, persistent_v5()}) {
    for (const std::size_t node : {0U, 1U, 2U}) {
      ConnectSpec with_will = kind;
      with_will.will = testkit::WillSpec{.topic = "will"};
      TestClient& client = cluster_.connect(node, "client", with_will);
      TestClient& next = cluster_.node((node + 1) % 3).open();
      next.send_connect("client", kind);
      cluster_.node((node + 1) % 3).settle();
      cluster_.send(client, mqtt::Disconnect{});
      EXPECT_TRUE(next.open());
      EXPECT_EQ(watcher.take_publishes().size(), 0U) << "from node " << node;
    }
  }
}

// The client does not wait for its next CONNACK either, so its first node is asked twice.
TEST_F(Cluster, a_client_that_said_goodbye_and_moves_twice_has_no_will) {
  TestClient& watcher = cluster_.connect(2, "watcher", ConnectSpec{});
  cluster_.subscribe(watcher, "will", Qos::kAtLeastOnce);
  ConnectSpec with_will;
  with_will.will = testkit::WillSpec{.topic = "will"};
  for (int rounds = 0; rounds < 12; ++rounds) {
    for (const std::string id : {"0", "1", "2", "3", "4", "5"}) {
      TestClient& client = cluster_.connect(0, id, with_will);
      cluster_.node(1).open().send_connect(id, ConnectSpec{});
      cluster_.pass(std::chrono::milliseconds(5));
      client.send(mqtt::Disconnect{});
      cluster_.pass(std::chrono::milliseconds(5) * rounds);
      cluster_.node(2).open().send_connect(id, ConnectSpec{});
      cluster_.pass(std::chrono::seconds(1));
      EXPECT_EQ(watcher.take_publishes().size(), 0U) << id << " after " << rounds << " rounds";
    }
  }
}

// MQTT-4.4.0-1: this holds even if the shard resends messages that may have been lost.
TEST_F(Cluster, a_connection_that_lasts_hears_nothing_twice) {
  TestClient& publisher = cluster_.connect(0, "publisher", ConnectSpec{});
  std::uint16_t number = 0;
  for (const std::size_t node : {0U, 1U, 2U}) {
    const std::string name = "client" + std::to_string(node);
    TestClient& client = cluster_.connect(node, name, persistent_v5());
    cluster_.subscribe(client, name, Qos::kExactlyOnce);
    cluster_.send(publisher, make_publish(name, "x", Qos::kExactlyOnce, ++number));
    const PacketId id = client.expect<mqtt::Publish>().packet_id;
    cluster_.send(client, make_ack(PacketType::kPubrec, id));
    EXPECT_EQ(client.expect<mqtt::PublishAck>().type, PacketType::kPubrel);
    cluster_.cut_off(node, true);
    cluster_.pass(std::chrono::seconds(2));
    cluster_.cut_off(node, false);
    cluster_.pass(std::chrono::seconds(2));
    EXPECT_FALSE(client.has_packets()) << "at node " << node;
  }
}

// MQTT-4.4.0-1: the shard has not got the PUBCOMP when it asks for the PUBREL again.
TEST_F(Cluster, no_pubrel_follows_its_pubcomp) {
  TestClient& publisher = cluster_.connect(0, "publisher", ConnectSpec{});
  std::uint16_t number = 0;
  for (const bool resumes : {false, true}) {
    for (const std::size_t node : {0U, 1U, 2U}) {
      const std::string name = "client" + std::to_string(++number);
      TestClient* client = &cluster_.connect(node, name, persistent_v5());
      cluster_.subscribe(*client, name, Qos::kExactlyOnce);
      cluster_.send(publisher, make_publish(name, "x", Qos::kExactlyOnce, number));
      const PacketId id = client->expect<mqtt::Publish>().packet_id;
      cluster_.send(*client, make_ack(PacketType::kPubrec, id));
      if (resumes) {
        client = &cluster_.connect(node, name, persistent_v5());
      }
      EXPECT_EQ(client->expect<mqtt::PublishAck>().type, PacketType::kPubrel);
      cluster_.cut_off(node, true);
      cluster_.send(*client, make_ack(PacketType::kPubcomp, id));
      cluster_.pass(std::chrono::seconds(2));
      cluster_.cut_off(node, false);
      cluster_.pass(std::chrono::seconds(2));
      EXPECT_FALSE(client->has_packets()) << name;
    }
  }
}

// MQTT-4.3.1: a message comes once or not at all. The shard does not know that the message has
// reached everybody, and resends it when the next clients are connected.
TEST_F(Cluster, what_a_crash_has_kept_back_is_for_nobody_at_qos_0) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a", Qos::kAtMostOnce);
  std::vector<TestClient*> publishers;
  for (char name = 'a'; name <= 'z'; ++name) {
    publishers.push_back(&cluster_.connect(1, std::string(1, name), persistent_v5()));
  }
  for (TestClient* publisher : publishers) {
    publisher->push(make_publish("a", "x", Qos::kExactlyOnce, 1));
  }
  while (!subscriber.has_packets()) {
    cluster_.pass(std::chrono::milliseconds(1));
  }
  for (const std::size_t node : {0U, 1U, 2U}) {
    cluster_.kill(node);
  }
  for (const std::size_t node : {0U, 1U, 2U}) {
    cluster_.start(node);
  }
  std::vector<TestClient*> others;
  for (char name = 'A'; name <= 'Z'; ++name) {
    others.push_back(&cluster_.node(0).open());
    others.back()->send_connect(std::string(1, name), ConnectSpec{});
    Bytes raw;
    others.back()->push(testkit::make_subscribe(raw, "a", {.qos = Qos::kAtMostOnce}));
  }
  cluster_.pass(std::chrono::seconds(20));
  for (TestClient* other : others) {
    EXPECT_EQ(texts_of(other->take_publishes()), Texts());
  }
}

}  // namespace
}  // namespace godwit
