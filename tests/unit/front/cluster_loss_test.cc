// These tests check what clients see when nodes are lost or cannot reach each other.

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

using mqtt::PacketId;
using mqtt::PacketType;
using mqtt::Qos;
using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

// P-21: one destination node of the message is gone, and so are its clients.
TEST_F(Cluster, a_dead_node_keeps_no_publisher_waiting) {
  cluster_.subscribe(cluster_.connect(0, "subscriber", ConnectSpec{}), "a", Qos::kAtMostOnce);
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  cluster_.kill(0);
  cluster_.send(publisher, make_publish("a", "2", Qos::kExactlyOnce, 2));
  cluster_.pass(std::chrono::seconds(12));
  EXPECT_EQ(publisher.find<mqtt::PublishAck>().type, PacketType::kPubrec);
  cluster_.send(publisher, make_ack(PacketType::kPubrel, PacketId(2)));
  EXPECT_EQ(publisher.find<mqtt::PublishAck>().type, PacketType::kPubcomp);
}

// A shard acknowledges lane messages to the leader of the sending shard. Just after the link is
// back, it does not know that leader yet.
TEST_F(Cluster, a_short_cut_keeps_no_publisher_waiting) {
  std::vector<TestClient*> publishers;
  for (const std::string id : {"0", "1", "2", "3", "4", "5"}) {
    cluster_.subscribe(cluster_.connect(2, "s" + id, persistent_v5()), "a", Qos::kAtLeastOnce);
    publishers.push_back(&cluster_.connect(2, "p" + id, persistent_v5()));
  }
  for (int round = 0; round < 40; ++round) {
    cluster_.pass(std::chrono::milliseconds(5 * (round % 20)));
    cluster_.cut(0, 1);
    for (TestClient* publisher : publishers) {
      publisher->push(make_publish("a", "x", Qos::kExactlyOnce, 1));
    }
    cluster_.pass(std::chrono::milliseconds(500));
    for (TestClient* publisher : publishers) {
      EXPECT_EQ(publisher->find<mqtt::PublishAck>().type, PacketType::kPubrec);
      publisher->push(make_ack(PacketType::kPubrel, PacketId(1)));
    }
    cluster_.pass(std::chrono::milliseconds(600 + 25 * round));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(2));
    for (TestClient* publisher : publishers) {
      ASSERT_TRUE(publisher->has_packets()) << "round " << round;
      EXPECT_EQ(publisher->find<mqtt::PublishAck>().type, PacketType::kPubcomp);
    }
  }
}

// A repeated PUBREL is resent to the shard after the link to it was lost. The client may have
// reused the packet id by then.
TEST_F(Cluster, a_repeated_pubrel_does_not_release_the_next_message) {
  struct One {
    TestClient* client;
    std::string topic;
    Texts texts;
    bool has_gone_on = false;
  };
  for (int round = 0; round < 9; ++round) {
    std::vector<One> all;
    for (int i = 0; i < 6; ++i) {
      const std::string name = std::to_string(6 * round + i);
      TestClient& client = cluster_.connect(2, name, persistent_v5());
      cluster_.subscribe(client, name, Qos::kAtLeastOnce);
      cluster_.send(client, make_publish(name, "old", Qos::kExactlyOnce, 1));
      EXPECT_EQ(client.find<mqtt::PublishAck>().type, PacketType::kPubrec);
      all.push_back({&client, name, texts_of(client.take_publishes())});
    }
    for (int step = 0; step < 20; ++step) {
      for (One& one : all) {
        if (!one.has_gone_on && one.client->has_packets()) {
          EXPECT_EQ(one.client->find<mqtt::PublishAck>().type, PacketType::kPubcomp);
          one.client->push(make_publish(one.topic, "new", Qos::kExactlyOnce, 1));
          one.has_gone_on = true;
        } else if (!one.has_gone_on) {
          one.client->push(make_ack(PacketType::kPubrel, PacketId(1)));
        }
      }
      if (step == round) {
        cluster_.cut(0, 2);
      }
      cluster_.pass(std::chrono::milliseconds(5));
    }
    cluster_.pass(std::chrono::milliseconds(500));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(2));
    for (One& one : all) {
      for (const std::string& text : texts_of(one.client->take_publishes())) {
        one.texts.push_back(text);
      }
      if (one.has_gone_on) {
        EXPECT_EQ(one.texts, (Texts{"old", "new"})) << "round " << round;
        // A repeat finds the exchange unchanged.
        one.client->packets.clear();
        cluster_.send(*one.client, make_ack(PacketType::kPubrel, PacketId(1)));
        EXPECT_EQ(one.client->find<mqtt::PublishAck>().reason_code, ReasonCode::kSuccess);
      }
    }
  }
}

// P-20: the third node reaches both, and leads the shards for them.
TEST_F(Cluster, nodes_that_do_not_reach_each_other_serve_their_clients) {
  cluster_.cut(0, 1);
  cluster_.pass(std::chrono::seconds(12));
  for (const int client : {0, 1, 2, 3, 4, 5, 6, 7}) {
    const std::string topic = std::to_string(client);
    const auto subscriber_at = static_cast<std::size_t>(client % 2);
    TestClient& subscriber = cluster_.connect(subscriber_at, "s" + topic, persistent_v5());
    cluster_.subscribe(subscriber, topic, Qos::kAtLeastOnce);
    TestClient& publisher = cluster_.connect(1 - subscriber_at, "p" + topic, persistent_v5());
    cluster_.send(publisher, make_publish(topic, "1", Qos::kAtLeastOnce, 1));
    EXPECT_EQ(publisher.find<mqtt::PublishAck>().type, PacketType::kPuback);
    EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"1"}));
  }
  EXPECT_EQ(cluster_.node(0).metric("godwit_shards_led"), 0);
  EXPECT_EQ(cluster_.node(1).metric("godwit_shards_led"), 0);
  cluster_.mend();
  cluster_.pass(std::chrono::seconds(12));
  EXPECT_GT(cluster_.node(0).metric("godwit_shards_led"), 0);
  EXPECT_GT(cluster_.node(1).metric("godwit_shards_led"), 0);
}

// The publisher's session is closed and released to the next node only after its publishes.
TEST_F(Cluster, a_stop_waits_for_what_was_published) {
  cluster_.subscribe(cluster_.connect(1, "kept", persistent_v5()), "a", Qos::kAtLeastOnce);
  TestClient& publisher = cluster_.connect(0, "publisher", ConnectSpec{});
  shard_server::ShardServer& server = cluster_.node(0).shards().server();
  server.leave();
  cluster_.pass(std::chrono::seconds(2));
  ASSERT_TRUE(server.is_idle());
  publisher.send(make_publish("a", "x", Qos::kAtLeastOnce, 1));
  EXPECT_FALSE(server.is_idle());
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_TRUE(server.is_idle());
}

// Shards have no leader for a moment during a transfer. Requests to them must not be lost then, or
// a client that connects elsewhere would wait until this node's lease has ended.
TEST_F(Cluster, a_stopping_node_leaves_no_session_behind) {
  const std::vector<std::string> ids{"0", "1", "2", "3", "4", "5", "6", "7"};
  for (int round = 0; round < 20; ++round) {
    std::vector<TestClient*> all;
    for (const std::string& id : ids) {
      all.push_back(&cluster_.connect(0, id, persistent_v5()));
    }
    shard_server::ShardServer& server = cluster_.node(0).shards().server();
    server.leave();
    cluster_.pass(std::chrono::milliseconds(5 * round));
    for (TestClient* client : all) {
      client->drop();
    }
    while (!server.is_idle()) {
      cluster_.pass(std::chrono::milliseconds(1));
    }
    cluster_.kill(0);
    all.clear();
    for (const std::string& id : ids) {
      all.push_back(&cluster_.node(1).open());
      all.back()->send_connect(id, persistent_v5());
    }
    cluster_.pass(std::chrono::seconds(2));
    for (TestClient* client : all) {
      ASSERT_TRUE(client->has_packets()) << "round " << round;
      EXPECT_EQ(client->expect<mqtt::Connack>().reason_code, ReasonCode::kSuccess);
      client->drop();
    }
    cluster_.start(0);
    cluster_.pass(std::chrono::seconds(10));
  }
}

// No shard has a leader if no two nodes reach each other.
TEST_F(Cluster, the_number_of_shards_that_are_led_is_true) {
  cluster_.pass(std::chrono::seconds(5));  // Each shard reaches its home.
  for (const std::size_t node : {0U, 1U, 2U}) {
    EXPECT_EQ(cluster_.node(node).metric("godwit_shards_led"), 1);
    cluster_.cut_off(node, true);
  }
  cluster_.pass(std::chrono::seconds(10));
  for (const std::size_t node : {0U, 1U, 2U}) {
    EXPECT_EQ(cluster_.node(node).metric("godwit_shards_led"), 0);
  }
}

// P-7: until its lease has ended, nobody knows whether the node still serves its clients.
TEST_F(Cluster, a_client_of_a_dead_node_waits_for_its_session) {
  cluster_.subscribe(cluster_.connect(0, "client", persistent_v5()), "a", Qos::kAtLeastOnce);
  cluster_.kill(0);
  TestClient& client = cluster_.node(1).open();
  client.send_connect("client", persistent_v5());
  cluster_.pass(std::chrono::seconds(10));
  const auto connack = client.expect<mqtt::Connack>();
  EXPECT_EQ(connack.reason_code, ReasonCode::kSuccess);
  EXPECT_TRUE(connack.session_present);
}

TEST_F(Cluster, a_node_counts_the_clients_that_it_closes_when_its_lease_ends) {
  constexpr std::string_view kCounter = "godwit_lease_disconnects_total";
  for (const std::string id : {"0", "1", "2"}) {
    cluster_.connect(0, id, persistent_v5());
  }
  cluster_.connect(1, "other", persistent_v5());
  cluster_.cut_off(0, true);
  cluster_.pass(std::chrono::seconds(3));
  EXPECT_EQ(cluster_.node(0).metric(kCounter), 0);
  cluster_.pass(std::chrono::seconds(10));
  EXPECT_EQ(cluster_.node(0).metric(kCounter), 3);
  EXPECT_EQ(cluster_.node(1).metric(kCounter), 0);
}

// P-14: this holds however often the shard's leader changes, and however idle the shard is.
TEST_F(Cluster, a_session_ends_in_time_whoever_leads) {
  const std::vector<std::string> ids{"0", "1", "2", "3", "4", "5"};
  for (const std::string& id : ids) {
    cluster_.connect(1, id, persistent_v5(20)).drop();
  }
  cluster_.pass(std::chrono::seconds(10));
  cluster_.cut_off(0, true);
  cluster_.pass(std::chrono::seconds(4));
  cluster_.cut_off(0, false);
  cluster_.pass(std::chrono::seconds(8));
  for (const std::string& id : ids) {
    TestClient& client = cluster_.node(1).open();
    client.send_connect(id, persistent_v5());
    cluster_.pass(std::chrono::milliseconds(200));
    EXPECT_FALSE(client.expect<mqtt::Connack>().session_present) << "client " << id;
  }
}

TEST_F(Cluster, without_a_leader_a_client_is_refused) {
  cluster_.kill(0);
  cluster_.kill(1);
  cluster_.pass(std::chrono::seconds(3));
  TestClient& client = cluster_.node(2).open();
  client.send_connect("client", persistent_v5());
  cluster_.pass(std::chrono::seconds(14));
  EXPECT_FALSE(client.has_packets());
  cluster_.pass(std::chrono::seconds(2));
  EXPECT_EQ(client.expect<mqtt::Connack>().reason_code, ReasonCode::kServerUnavailable);
}

// P-1: this also holds if no entry follows for a long time.
TEST_F(Cluster, routes_of_quiet_shards_stay_known) {
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  cluster_.pass(std::chrono::seconds(5));
  cluster_.send(publisher, make_publish("a", "1", Qos::kAtLeastOnce, 1));
  EXPECT_EQ(publisher.find<mqtt::PublishAck>().type, PacketType::kPuback);
}

// P-22: messages that a node could not forward are older than the client's messages at another
// node. This also holds if the client left before the node gave up its sessions.
TEST_F(Cluster, what_a_lost_node_kept_back_does_not_come_behind_what_is_new) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a", Qos::kAtLeastOnce);
  for (const bool leaves_first : {false, true}) {
    TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
    cluster_.cut_off(2, true);
    cluster_.send(publisher, make_publish("a", "old", Qos::kAtLeastOnce, 1));
    if (leaves_first) {
      publisher.drop();
    }
    cluster_.pass(std::chrono::seconds(8));
    TestClient& again = cluster_.connect(1, "publisher", ConnectSpec{});
    cluster_.send(again, make_publish("a", "new", Qos::kAtLeastOnce, 1));
    cluster_.cut_off(2, false);
    cluster_.pass(std::chrono::seconds(8));
    EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"new"}));
    cluster_.send(again, mqtt::Disconnect{});
  }
}

// E-076: the message expires on its way through a log.
TEST_F(Cluster, a_message_without_a_lifetime_is_not_sent_empty) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a", Qos::kAtMostOnce);
  TestClient& publisher = cluster_.connect(1, "publisher", ConnectSpec{});
  mqtt::Publish publish = make_publish("a", "over", Qos::kExactlyOnce, 1);
  publish.message_expiry_interval = 0;
  cluster_.send(publisher, publish);
  cluster_.send(publisher, make_publish("a", "next", Qos::kExactlyOnce, 2));
  EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"next"}));
}

// P-20, at QoS 0: the third node reaches both others.
TEST_F(Cluster, two_nodes_that_do_not_reach_each_other_have_a_third) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a", Qos::kAtMostOnce);
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  cluster_.send(publisher, make_publish("a", "before"));
  cluster_.cut(0, 2);
  cluster_.pass(std::chrono::seconds(5));
  cluster_.send(publisher, make_publish("a", "meanwhile"));
  cluster_.mend();
  cluster_.pass(std::chrono::seconds(5));
  cluster_.send(publisher, make_publish("a", "afterwards"));
  EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"before", "meanwhile", "afterwards"}));
  EXPECT_EQ(cluster_.node(1).metric("godwit_messages_relayed_total"), 1);
}

// P-22, at QoS 0: a client's earlier message from another node may still be in flight.
TEST_F(Cluster, what_comes_late_does_not_come_behind_what_is_new) {
  TestClient& subscriber = cluster_.connect(0, "subscriber", ConnectSpec{});
  cluster_.subscribe(subscriber, "a", Qos::kAtMostOnce);
  for (const std::size_t next : {1U, 0U}) {
    cluster_.hold(0, 2);
    cluster_.send(cluster_.connect(2, "publisher", ConnectSpec{}), make_publish("a", "old"));
    cluster_.send(cluster_.connect(next, "publisher", ConnectSpec{}), make_publish("a", "new"));
    cluster_.mend();
    cluster_.pass(std::chrono::seconds(1));
    EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"new"}));
  }
  cluster_.send(cluster_.connect(2, "publisher", ConnectSpec{}), make_publish("a", "newer"));
  EXPECT_EQ(texts_of(subscriber.take_publishes()), (Texts{"newer"}));
}

TEST_F(Cluster, a_trace_of_the_topic_shows_an_overtaken_message) {
  struct Sink final : session::TraceSink {
    bool admit() override { return true; }
    void add(session::TraceEvent event) override { texts.push_back(event.text); }
    Texts texts;
  };
  const auto sink = std::make_shared<Sink>();
  cluster_.node(0).shards().server().set_traces(
      std::make_shared<session::Traces>(std::vector<session::Trace>{{"", "a", "", sink}}));
  cluster_.subscribe(cluster_.connect(0, "subscriber", ConnectSpec{}), "a", Qos::kAtMostOnce);
  cluster_.hold(0, 2);
  cluster_.send(cluster_.connect(2, "publisher", ConnectSpec{}), make_publish("a", "old"));
  cluster_.send(cluster_.connect(1, "publisher", ConnectSpec{}), make_publish("a", "new"));
  cluster_.mend();
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_EQ(sink->texts, Texts{"overtaken topic=a"});
}

// The client gets the message at the first node, and moves to a node to which the message is still
// in flight. It must get the message at most once.
TEST_F(Cluster, what_a_client_had_at_one_node_does_not_come_again_at_the_next) {
  TestClient& neighbour = cluster_.connect(0, "neighbour", ConnectSpec{});
  TestClient& there = cluster_.connect(1, "traveller", persistent_v5());
  cluster_.subscribe(neighbour, "a", Qos::kAtMostOnce);
  cluster_.subscribe(there, "a", Qos::kAtMostOnce);
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  cluster_.hold(0, 2);
  cluster_.send(publisher, make_publish("a", "old"));
  EXPECT_EQ(texts_of(there.take_publishes()), (Texts{"old"}));
  TestClient& here = cluster_.connect(0, "traveller", persistent_v5());
  cluster_.send(publisher, make_publish("a", "new"));
  cluster_.mend();
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_EQ(texts_of(neighbour.take_publishes()), (Texts{"old", "new"}));
  EXPECT_EQ(texts_of(here.take_publishes()), (Texts{"new"}));
}

// A node does not know the leader for a moment, and still accepts the leader's messages for its
// clients.
TEST_F(Cluster, a_leader_that_is_out_of_sight_is_believed_all_the_same) {
  std::vector<TestClient*> subscribers;
  for (const std::string id : {"0", "1", "2", "3", "4", "5"}) {
    subscribers.push_back(&cluster_.connect(0, id, persistent_v5()));
    cluster_.subscribe(*subscribers.back(), "a", Qos::kAtLeastOnce);
  }
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  Texts all;
  const auto publish_for = [&](int rounds) {
    for (; rounds > 0; --rounds) {
      all.push_back(std::to_string(all.size()));
      publisher.push(
          make_publish("a", all.back(), Qos::kAtLeastOnce, static_cast<std::uint16_t>(all.size())));
      cluster_.pass(std::chrono::milliseconds(5));
    }
  };
  for (const std::size_t leader : {1U, 2U}) {
    cluster_.hold(0, leader, testkit::BrokerCluster::Streams::kFrames);
    publish_for(420);
    cluster_.mend();
    publish_for(20);
  }
  cluster_.pass(std::chrono::seconds(5));
  for (TestClient* subscriber : subscribers) {
    EXPECT_EQ(texts_of(subscriber->take_publishes()), all);
  }
}

TEST_F(Cluster, without_a_majority_nothing_is_acknowledged) {
  cluster_.subscribe(cluster_.connect(0, "subscriber", persistent_v5()), "a", Qos::kAtLeastOnce);
  TestClient& publisher = cluster_.connect(2, "publisher", ConnectSpec{});
  cluster_.cut_off(2, true);
  cluster_.send(publisher, make_publish("a", "1", Qos::kAtLeastOnce, 1));
  cluster_.pass(std::chrono::seconds(12));
  EXPECT_TRUE(publisher.closed);
  while (publisher.has_packets()) {
    publisher.expect<mqtt::Disconnect>();
  }
}

}  // namespace
}  // namespace godwit
