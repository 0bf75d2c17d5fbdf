// The RETAIN messages of a topic have one order (P-24), and each publisher keeps its own (P-22).

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

using mqtt::PacketType;
using mqtt::Qos;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;

class ClusterRetainedOrder : public Cluster, public testing::WithParamInterface<Qos> {
 protected:
  using Values = std::map<std::string, std::string>;  // The payloads of each topic, joined.
  static constexpr std::uint16_t kTopicCount = 8;

  ClusterRetainedOrder() {
    for (std::size_t number = 0; number < 9; ++number) {
      subscribers_.push_back(
          &cluster_.connect(number % 3, "s" + std::to_string(number), persistent_v5()));
      cluster_.subscribe(*subscribers_.back(), "#",
                         number < 6 ? Qos::kAtLeastOnce : Qos::kAtMostOnce);
    }
  }

  void push(TestClient& client, int topic, const std::string& payload, bool retain) {
    client.push(make_publish(std::to_string(topic), payload, GetParam(), ++last_id_, retain));
  }
  Values take_values(TestClient& client) {
    Values values;
    for (auto some = client.take_publishes(); !some.empty(); some = client.take_publishes()) {
      for (const mqtt::Publish& one : some) {
        values[std::string(one.topic.text())] += testkit::text_of(one);
        if (one.qos == Qos::kAtLeastOnce) {
          client.push(testkit::make_ack(PacketType::kPuback, one.packet_id));
        }
      }
      cluster_.pass(std::chrono::milliseconds(50));
    }
    return values;
  }
  void expect_everywhere(const Values& values) {
    for (TestClient* one : subscribers_) {
      EXPECT_EQ(take_values(*one), values);
    }
  }
  void expect_one_order(std::size_t count) {
    cluster_.pass(std::chrono::seconds(1));
    TestClient& reader = cluster_.connect(0, "reader", {});
    cluster_.subscribe(reader, "#", Qos::kAtMostOnce);
    const Values kept = take_values(reader);
    ASSERT_EQ(kept.size(), kTopicCount);
    for (TestClient* one : subscribers_) {
      Values last = take_values(*one);
      for (auto& [topic, all] : last) {
        EXPECT_EQ(all.size(), count);
        all.erase(0, all.size() - 1);
      }
      EXPECT_EQ(last, kept);
    }
  }
  // Lets the leaders on two nodes not hear each other for a while.
  void pass_with_delay() {
    cluster_.hold(0, 1);
    cluster_.pass(std::chrono::milliseconds(200));
  }
  void mend() {
    cluster_.mend();
    cluster_.pass(std::chrono::milliseconds(500));
  }

  std::vector<TestClient*> subscribers_;
  std::uint16_t last_id_ = 0;
};

TEST_P(ClusterRetainedOrder, subscribers_end_on_the_kept_value_of_three_publishers) {
  std::vector<TestClient*> publishers;
  for (const std::size_t place : {0U, 1U, 2U}) {
    publishers.push_back(&cluster_.connect(place, "p" + std::to_string(place), persistent_v5()));
  }
  for (int topic = 0; topic < kTopicCount; ++topic) {
    for (const std::size_t place : {0U, 1U, 2U}) {
      push(*publishers[place], topic, std::to_string(place), true);
    }
  }
  pass_with_delay();
  mend();
  expect_one_order(3);
}

TEST_P(ClusterRetainedOrder, wills_take_part_and_their_clients_come_back) {
  std::vector<TestClient*> clients;
  for (std::size_t number = 0; number < std::size_t{2} * kTopicCount; ++number) {
    testkit::ConnectSpec spec;
    spec.will =
        testkit::WillSpec{std::to_string(number / 2), std::to_string(number % 2), GetParam(), true};
    clients.push_back(&cluster_.connect(2, "w" + std::to_string(number), spec));
  }
  for (TestClient* one : clients) {
    one->cut();
  }
  pass_with_delay();
  mend();
  expect_one_order(2);
  for (const std::string id : {"w0", "w1", "w2"}) {
    cluster_.connect(0, id, {});
  }
}

TEST_P(ClusterRetainedOrder, a_publisher_may_mix_messages_with_and_without_retain) {
  TestClient& publisher = cluster_.connect(2, "p", persistent_v5());
  for (int topic = 0; topic < 3; ++topic) {
    for (const char value : std::string("aBCdeF")) {
      push(publisher, topic, {value}, value < 'a');
    }
    pass_with_delay();
    mend();
    expect_everywhere({{std::to_string(topic), "aBCdeF"}});
  }
}

TEST_P(ClusterRetainedOrder, a_publisher_that_is_answered_early_keeps_its_order) {
  TestClient& publisher = cluster_.node(0).open(0, true);
  publisher.push_connect("p", persistent_v5());
  mend();
  for (int topic = 0; topic < kTopicCount; ++topic) {
    push(publisher, topic, "a", false);
    push(publisher, topic, "B", true);
    pass_with_delay();
    mend();
    for (const std::size_t number : {0U, 1U, 2U, 3U, 4U, 5U}) {
      EXPECT_EQ(take_values(*subscribers_[number])[std::to_string(topic)], "aB");
    }
  }
}

TEST_P(ClusterRetainedOrder, a_publisher_that_moves_keeps_its_order) {
  for (int topic = 0; topic < 4; ++topic) {
    const std::string id = "p" + std::to_string(topic);
    push(cluster_.connect(0, id, persistent_v5()), topic, "A", true);
    pass_with_delay();
    TestClient& again = cluster_.node(2).open();
    again.push_connect(id, persistent_v5());
    if (GetParam() == Qos::kExactlyOnce) {
      again.push(testkit::make_ack(PacketType::kPubrel, mqtt::PacketId(last_id_)));
    }
    push(again, topic, "b", false);
    pass_with_delay();
    mend();
    for (TestClient* one : subscribers_) {
      // The old connection may have lost its session before the shard got "A".
      EXPECT_TRUE(take_values(*one)[std::to_string(topic)].ends_with("b"));
    }
  }
}

TEST_P(ClusterRetainedOrder, a_publish_that_is_resent_before_a_pubrel_keeps_its_order) {
  for (int topic = 0; topic < 4; ++topic) {
    const std::string id = "p" + std::to_string(topic);
    const std::string name = std::to_string(topic);
    push(cluster_.connect(0, id, persistent_v5()), topic, "A", true);
    pass_with_delay();
    TestClient& again = cluster_.node(2).open();
    again.push_connect(id, persistent_v5());
    mqtt::Publish resent = make_publish(name, "b", GetParam(), ++last_id_, false);
    resent.dup = true;
    again.push(resent);
    pass_with_delay();
    mend();
    for (TestClient* one : subscribers_) {
      EXPECT_TRUE(take_values(*one)[name].ends_with("b"));
    }
  }
}

TEST_P(ClusterRetainedOrder, a_publish_comes_back_in_front_of_an_unsubscribe) {
  TestClient& client = cluster_.connect(2, "p", persistent_v5());
  for (int topic = 0; topic < kTopicCount; ++topic) {
    const std::string name = std::to_string(topic);
    cluster_.subscribe(client, name, Qos::kAtLeastOnce);
    push(client, topic, "a", true);
    Bytes raw;
    client.push(testkit::make_unsubscribe(raw, name));
    pass_with_delay();
    mend();
    EXPECT_EQ(take_values(client), (Values{{name, "a"}}));
  }
}

TEST_P(ClusterRetainedOrder, a_subscribe_behind_a_publish_reads_its_value) {
  TestClient& client = cluster_.connect(2, "p", persistent_v5());
  for (int topic = 0; topic < kTopicCount; ++topic) {
    const std::string name = std::to_string(topic);
    push(client, topic, "a", true);
    Bytes raw;
    client.push(testkit::make_subscribe(raw, name, {.qos = Qos::kAtLeastOnce}));
    pass_with_delay();
    mend();
    const auto publishes = client.take_publishes();
    ASSERT_EQ(publishes.size(), 1U) << name;
    EXPECT_TRUE(publishes.front().retain) << name;
  }
}

TEST_P(ClusterRetainedOrder, a_stream_is_read_without_waiting_for_commits) {
  TestClient& publisher = cluster_.connect(2, "p", persistent_v5());
  for (const std::string value : {"a", "b", "c"}) {
    push(publisher, 0, value, true);
    push(publisher, 1, value, false);
  }
  cluster_.send(publisher, mqtt::Pingreq{});
  publisher.expect<mqtt::Pingresp>();  // No acknowledgement comes before it.
  expect_everywhere({{"0", "abc"}, {"1", "abc"}});
}

TEST_P(ClusterRetainedOrder, a_large_payload_with_a_lifetime_reaches_everybody) {
  const std::string large(40'000, 'x');
  mqtt::Publish publish = make_publish("t", large, GetParam(), 1, true);
  publish.message_expiry_interval = 60;
  cluster_.send(cluster_.connect(2, "p", persistent_v5()), publish);
  expect_everywhere({{"t", large}});
}

TEST_P(ClusterRetainedOrder, publishers_wait_while_too_many_copies_are_on_their_way) {
  constexpr std::size_t kCount = 60;
  const std::string payload(30'000, 'x');
  TestClient& publisher = cluster_.connect(2, "p", persistent_v5());
  for (std::size_t number = 0; number < kCount; ++number) {
    push(publisher, 0, payload, true);
  }
  cluster_.send(publisher, mqtt::Pingreq{});
  publisher.expect<mqtt::PublishAck>();
  publisher.find<mqtt::Pingresp>();
  EXPECT_EQ(take_values(*subscribers_.front())["0"].size(), kCount * payload.size());
}

INSTANTIATE_TEST_SUITE_P(AtQos, ClusterRetainedOrder,
                         testing::Values(Qos::kAtLeastOnce, Qos::kExactlyOnce));

}  // namespace
}  // namespace godwit
