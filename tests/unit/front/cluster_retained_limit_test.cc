// At the limit on retained messages, all nodes retain the same messages, including every
// acknowledged one (P-6).

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::Qos;
using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::make_publish;
using testkit::TestClient;

using Topics = std::set<std::string>;

constexpr std::size_t kLimit = 20;
// If all nodes accept a message at the same moment, each node but one exceeds the limit by one.
constexpr std::size_t kBeyondLimit = shard_server::kNodes - 1;
constexpr std::size_t kPublishersEach = 10;
constexpr auto kSoon = std::chrono::seconds(3);

class ClusterRetainedLimit : public testing::Test {
 protected:
  explicit ClusterRetainedLimit(const routing::RetainedLimits& limits = {.messages_max = kLimit})
      : cluster_({.retained = limits}) {
    connect_publishers(testkit::persistent_v5());
  }

  void connect_publishers(const ConnectSpec& spec) {
    publishers_.clear();
    for (std::size_t number = 0; number < kPublishersEach * shard_server::kNodes; ++number) {
      publishers_.push_back(
          &cluster_.connect(number % shard_server::kNodes, "p" + std::to_string(number), spec));
    }
  }
  // Each publisher publishes to its own topic. Returns the topics that were accepted.
  Topics publish_at_once(const std::string& prefix, Qos qos, std::string_view payload = "x") {
    ++packet_id_;
    for (std::size_t number = 0; number < publishers_.size(); ++number) {
      publishers_[number]->push(
          make_publish(prefix + std::to_string(number), payload, qos, packet_id_, true));
    }
    cluster_.pass(kSoon);
    Topics taken;
    for (std::size_t number = 0; number < publishers_.size(); ++number) {
      const ReasonCode reason = publishers_[number]->find<mqtt::PublishAck>().reason_code;
      if (reason == ReasonCode::kSuccess) {
        taken.insert(prefix + std::to_string(number));
      } else {
        EXPECT_EQ(reason, ReasonCode::kQuotaExceeded);
      }
    }
    return taken;
  }
  ReasonCode answer_to(std::size_t place, const std::string& topic, std::string_view payload) {
    TestClient& client = cluster_.connect(place, "one", ConnectSpec{});
    cluster_.send(client, make_publish(topic, payload, Qos::kAtLeastOnce, 1, true));
    cluster_.pass(kSoon);
    return client.find<mqtt::PublishAck>().reason_code;
  }
  Topics kept_at(std::size_t place) {
    TestClient& reader = cluster_.connect(place, "reader", ConnectSpec{});
    cluster_.subscribe(reader, "#", Qos::kAtMostOnce);
    cluster_.pass(kSoon);
    Topics topics;
    for (const mqtt::Publish& publish : reader.take_publishes()) {
      topics.emplace(publish.topic.text());
    }
    return topics;
  }
  void expect_everywhere(const Topics& topics) {
    for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
      EXPECT_EQ(kept_at(place), topics) << place;
    }
  }
  void start_anew() {
    for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
      cluster_.kill(place);
    }
    for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
      cluster_.start(place);
    }
    cluster_.pass(std::chrono::seconds(10));
  }

  testkit::BrokerCluster cluster_;
  std::vector<TestClient*> publishers_;
  std::uint16_t packet_id_ = 0;
};

TEST_F(ClusterRetainedLimit, holds_for_many_at_once_and_nothing_is_lost) {
  const Topics taken = publish_at_once("t/", Qos::kAtLeastOnce);
  EXPECT_GE(taken.size(), kLimit);
  EXPECT_LE(taken.size(), kLimit + kBeyondLimit);
  expect_everywhere(taken);
  start_anew();
  expect_everywhere(taken);
}

TEST_F(ClusterRetainedLimit, holds_at_qos_2) {
  const Topics taken = publish_at_once("t/", Qos::kExactlyOnce);
  EXPECT_GE(taken.size(), kLimit);
  EXPECT_LE(taken.size(), kLimit + kBeyondLimit);
  expect_everywhere(taken);
}

// QoS 0 has no acknowledgement, so the limit shows only in the stored messages.
TEST_F(ClusterRetainedLimit, holds_at_qos_0) {
  for (std::size_t number = 0; number < publishers_.size(); ++number) {
    publishers_[number]->push(
        make_publish("t/" + std::to_string(number), "x", Qos::kAtMostOnce, 0, true));
  }
  cluster_.pass(kSoon);
  const Topics kept = kept_at(0);
  EXPECT_GE(kept.size(), kLimit);
  EXPECT_LE(kept.size(), kLimit + kBeyondLimit);
  expect_everywhere(kept);
}

TEST_F(ClusterRetainedLimit, is_for_new_topics_only) {
  Topics taken = publish_at_once("t/", Qos::kAtLeastOnce);
  ASSERT_EQ(answer_to(0, "new", "x"), ReasonCode::kQuotaExceeded);
  EXPECT_EQ(answer_to(1, *taken.begin(), "longer than before"), ReasonCode::kSuccess);
  while (taken.size() >= kLimit) {
    EXPECT_EQ(answer_to(2, *taken.begin(), ""), ReasonCode::kSuccess);
    taken.erase(taken.begin());
  }
  EXPECT_EQ(answer_to(0, "new", "x"), ReasonCode::kSuccess);
  taken.insert("new");
  expect_everywhere(taken);
}

// P-22: the client has read no answer, so it resends a refused message and an accepted one.
TEST_F(ClusterRetainedLimit, gives_a_refused_message_the_place_of_its_resend) {
  publish_at_once("t/", Qos::kAtLeastOnce);
  cluster_.kill(2);
  cluster_.options().retained.messages_max = 1000;
  cluster_.start(2);
  cluster_.pass(std::chrono::seconds(10));
  for (const auto& [qos, order] :
       {std::pair(Qos::kAtLeastOnce, "212"), std::pair(Qos::kExactlyOnce, "21")}) {
    const std::string topic = std::string("new/") + order;
    TestClient& reader = cluster_.connect(1, "reader", ConnectSpec{});
    cluster_.subscribe(reader, topic, qos);
    for (const bool is_resend : {false, true}) {
      TestClient& writer = cluster_.connect(is_resend ? 2 : 0, topic, testkit::persistent_v5());
      for (mqtt::Publish publish :
           {make_publish(topic, "1", qos, 1, true), make_publish(topic, "2", qos, 2)}) {
        publish.dup = is_resend;
        writer.push(publish);
      }
      cluster_.pass(kSoon);
      writer.drop();
    }
    std::string arrived;
    for (const mqtt::Publish& publish : reader.take_publishes()) {
      arrived += as_text(publish.payload);
    }
    EXPECT_EQ(arrived, order);
  }
}

// The limit was lowered since, and not yet on all nodes.
TEST_F(ClusterRetainedLimit, drops_nothing_that_was_kept_below_another_one) {
  const Topics taken = publish_at_once("t/", Qos::kAtLeastOnce);
  cluster_.options().retained.messages_max = 5;
  start_anew();
  expect_everywhere(taken);
  cluster_.kill(2);
  cluster_.options().retained.messages_max = 1000;
  cluster_.start(2);
  cluster_.pass(std::chrono::seconds(10));
  EXPECT_EQ(answer_to(0, "refused", "x"), ReasonCode::kQuotaExceeded);
  EXPECT_EQ(answer_to(2, "new", "x"), ReasonCode::kSuccess);
  Topics all = taken;
  all.insert("new");
  expect_everywhere(all);
}

// 3.x has no reason code, and an acknowledgement would claim that the message is stored.
TEST_F(ClusterRetainedLimit, ends_the_connections_of_old_clients) {
  connect_publishers(testkit::ConnectSpec{.version = mqtt::ProtocolVersion::k3_1_1});
  for (std::size_t number = 0; number < publishers_.size(); ++number) {
    publishers_[number]->push(
        make_publish("t/" + std::to_string(number), "x", Qos::kAtLeastOnce, 1, true));
  }
  cluster_.pass(kSoon);
  Topics taken;
  for (std::size_t number = 0; number < publishers_.size(); ++number) {
    EXPECT_EQ(publishers_[number]->open(), publishers_[number]->has_packets());
    if (publishers_[number]->open()) {
      taken.insert("t/" + std::to_string(number));
    }
  }
  EXPECT_GE(taken.size(), kLimit);
  EXPECT_LE(taken.size(), kLimit + kBeyondLimit);
  expect_everywhere(taken);
}

// The publishers disconnect while they wait for their turn.
TEST_F(ClusterRetainedLimit, keeps_nobody_waiting_for_those_who_have_gone) {
  for (std::size_t number = 0; number < publishers_.size(); ++number) {
    publishers_[number]->push(
        make_publish("t/" + std::to_string(number), "x", Qos::kAtLeastOnce, 1, true));
    cluster_.node(number % shard_server::kNodes).settle();
  }
  for (std::size_t number = 0; number < publishers_.size() / 2; ++number) {
    publishers_[number]->drop();
  }
  cluster_.pass(kSoon);
  for (std::size_t number = publishers_.size() / 2; number < publishers_.size(); ++number) {
    EXPECT_TRUE(publishers_[number]->has_packets()) << number;
  }
}

class ClusterRetainedBytes : public ClusterRetainedLimit {
 protected:
  static constexpr std::size_t kBytesMax = 10'000;
  ClusterRetainedBytes() : ClusterRetainedLimit({.bytes_max = kBytesMax}) {}
};

TEST_F(ClusterRetainedBytes, are_limited_alike) {
  const std::string payload(900, 'x');
  const Topics taken = publish_at_once("t/", Qos::kAtLeastOnce, payload);
  EXPECT_GE(taken.size() * 1000, kBytesMax - 1000);
  EXPECT_LE(taken.size() * payload.size(), kBytesMax + kBeyondLimit * 1000);
  expect_everywhere(taken);
  // A replacement that is not longer than the old message is accepted.
  EXPECT_EQ(answer_to(0, *taken.begin(), payload), ReasonCode::kSuccess);
  EXPECT_EQ(answer_to(0, *taken.begin(), payload + payload + payload), ReasonCode::kQuotaExceeded);
}

}  // namespace
}  // namespace godwit
