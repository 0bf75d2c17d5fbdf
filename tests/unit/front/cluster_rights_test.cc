// In a cluster, members of a shared group lose the right to see its messages. These messages go to
// other members or wait (P-11).

#include <gtest/gtest.h>

#include <algorithm>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"
#include "tests/unit/front/deployments.h"

namespace godwit {
namespace {

using mqtt::PacketType;
using mqtt::Qos;
using testkit::BrokerCluster;
using testkit::ConnectSpec;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::WorldOptions;

constexpr std::string_view kAll = "allow everyone any #\n";
constexpr std::string_view kNothingForBob = "deny client bob subscribe a/#\nallow everyone any #\n";
constexpr std::string_view kPartForBob = "deny client bob subscribe a/1\nallow everyone any #\n";

// Alice is at the first node, Bob at the second, and others publish at the third.
class ClusterRights : public testing::Test {
 protected:
  explicit ClusterRights(const WorldOptions& options = {}) : cluster_(options) {}

  TestClient& join(std::size_t place, std::string_view name,
                   const ConnectSpec& spec = persistent_v5()) {
    TestClient& member = cluster_.connect(place, name, spec);
    cluster_.subscribe(member, "$share/g/a/#", Qos::kExactlyOnce);
    return member;
  }
  void set_rules(std::string_view rules) {
    const auto policy = *access::Policy::parse(rules, "rules");
    for (std::size_t place = 0; place < 3; ++place) {
      cluster_.node(place).set_policy(*policy);
    }
    cluster_.pass(std::chrono::milliseconds(200));
  }
  // Publishes `count` messages to two topics in turn. Each message is acknowledged.
  void publish(int count, Qos qos = Qos::kAtLeastOnce) {
    if (publisher_ == nullptr) {
      publisher_ = &cluster_.connect(2, "publisher", ConnectSpec{});
    }
    for (int i = 0; i < count; ++i) {
      const auto id = static_cast<std::uint16_t>(qos == Qos::kAtMostOnce ? 0 : ++last_id_);
      const std::string payload = std::to_string(published_++);
      cluster_.send(*publisher_, make_publish(i % 2 == 0 ? "a/1" : "a/2", payload, qos, id));
      if (qos != Qos::kAtMostOnce) {
        EXPECT_EQ(publisher_->expect<mqtt::PublishAck>().reason_code, mqtt::ReasonCode::kSuccess);
      }
      if (qos == Qos::kExactlyOnce) {
        cluster_.send(*publisher_, make_ack(PacketType::kPubrel, mqtt::PacketId(id)));
        EXPECT_EQ(publisher_->expect<mqtt::PublishAck>().type, PacketType::kPubcomp);
      }
    }
  }
  // Acknowledges the client's messages and returns their numbers in the order of publishing.
  std::vector<int> consume(TestClient& client) {
    std::vector<int> numbers;
    for (auto all = client.take_publishes(); !all.empty(); all = client.take_publishes()) {
      for (const mqtt::Publish& one : all) {
        numbers.push_back(std::stoi(testkit::text_of(one)));
        if (one.qos == Qos::kAtLeastOnce) {
          cluster_.send(client, make_ack(PacketType::kPuback, one.packet_id));
        } else if (one.qos == Qos::kExactlyOnce) {
          cluster_.send(client, make_ack(PacketType::kPubrec, one.packet_id));
          cluster_.send(client, make_ack(PacketType::kPubcomp, one.packet_id));
        }
      }
    }
    std::ranges::sort(numbers);
    return numbers;
  }
  static std::vector<int> numbers(int from, int to) {
    std::vector<int> all;
    for (int i = from; i < to; ++i) {
      all.push_back(i);
    }
    return all;
  }

  BrokerCluster cluster_;
  TestClient* publisher_ = nullptr;
  std::uint16_t last_id_ = 0;
  int published_ = 0;
};

TEST_F(ClusterRights, lost_by_one_member_leave_all_to_the_other) {
  for (const std::string_view rules : {kNothingForBob, kPartForBob}) {
    TestClient& alice = join(0, "alice");
    TestClient& bob = join(1, "bob");
    set_rules(rules);
    for (const Qos qos : {Qos::kAtMostOnce, Qos::kAtLeastOnce, Qos::kExactlyOnce}) {
      const int first = published_;
      publish(8, qos);
      EXPECT_EQ(consume(alice), numbers(first, first + 8)) << "at QoS " << static_cast<int>(qos);
    }
    bob.drop();
    TestClient& back = cluster_.connect(1, "bob", persistent_v5());
    const int first = published_;
    publish(8);
    EXPECT_EQ(consume(alice), numbers(first, first + 8)) << "and his session is back";
    EXPECT_TRUE(consume(back).empty());
    set_rules(kAll);
    for (const Qos qos : {Qos::kAtMostOnce, Qos::kAtLeastOnce}) {
      publish(8, qos);
      EXPECT_EQ(consume(back).size(), 4U) << "at QoS " << static_cast<int>(qos);
      EXPECT_EQ(consume(alice).size(), 4U);
    }
    alice.drop();
    back.drop();
  }
}

TEST_F(ClusterRights, that_nobody_has_let_messages_wait) {
  TestClient& bob = join(1, "bob");
  set_rules(kNothingForBob);
  publish(6);
  publish(6, Qos::kExactlyOnce);
  EXPECT_TRUE(consume(bob).empty());
  set_rules(kAll);
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_EQ(consume(bob), numbers(0, 12));
}

TEST_F(ClusterRights, lost_while_a_member_is_away_leave_what_it_has_to_others) {
  ConnectSpec narrow = persistent_v5();
  narrow.receive_maximum = 4;
  TestClient& bob = join(1, "bob", narrow);
  publish(2);
  publish(2, Qos::kExactlyOnce);
  EXPECT_EQ(bob.take_publishes().size(), 4U);
  TestClient& alice = join(0, "alice");
  bob.drop();
  set_rules(kNothingForBob);
  publish(4);
  EXPECT_EQ(consume(alice), numbers(4, 8));
  TestClient& back = cluster_.connect(1, "bob", narrow);
  cluster_.pass(std::chrono::seconds(1));
  EXPECT_TRUE(consume(back).empty());
  // MQTT-4.8.2-5: no other member gets the messages that Bob may have received at QoS 2.
  EXPECT_EQ(consume(alice), numbers(0, 2));
  EXPECT_EQ(cluster_.node(1).metric("godwit_messages_dropped_total", "not_authorized"), 2);
}

// The group's shard knows the rights, whichever node leads it.
TEST_F(ClusterRights, are_known_to_the_next_leader) {
  TestClient& alice = join(0, "alice");
  TestClient& bob = join(0, "bob");
  publisher_ = &cluster_.connect(0, "publisher", ConnectSpec{});
  set_rules(kNothingForBob);
  for (const std::size_t place : {1U, 2U}) {
    cluster_.kill(place);
    cluster_.pass(std::chrono::seconds(10));
    const int first = published_;
    publish(4);
    EXPECT_EQ(consume(alice), numbers(first, first + 4)) << "without node " << place;
    cluster_.start(place);
    cluster_.pass(std::chrono::seconds(10));
  }
  EXPECT_TRUE(consume(bob).empty());
}

class ClusterRightsByTopic : public ClusterRights {
 protected:
  ClusterRightsByTopic()
      : ClusterRights(WorldOptions{.share_strategy = routing::ShareStrategy::kHashTopic}) {}
};

TEST_F(ClusterRightsByTopic, lost_by_one_member_leave_all_to_the_other) {
  TestClient& alice = join(0, "alice");
  TestClient& bob = join(1, "bob");
  set_rules(kNothingForBob);
  publish(8);
  EXPECT_EQ(consume(alice), numbers(0, 8));
  EXPECT_TRUE(consume(bob).empty());
}

class RefusingPuback : public Deployed {
 protected:
  // Bob holds a message, loses his right and answers with 0x87. Returns how many Alice then gets.
  std::size_t passed_on(front::PeerKind kind, const ConnectSpec& spec) {
    start({});
    TestClient& bob = connect_bob(kind, spec);
    subscribe_to(bob, "$share/g/a/#");
    publish(connect("publisher", {}), "a/1");
    const mqtt::PacketId id = bob.find<mqtt::Publish>().packet_id;
    TestClient& alice = connect("alice", spec);
    subscribe_to(alice, "$share/g/a/#");
    for (std::size_t place = 0; place < node_count(); ++place) {
      node(place).set_policy(**access::Policy::parse(kPartForBob, "rules"));
    }
    pass();
    send(bob, make_ack(PacketType::kPuback, id, mqtt::ReasonCode::kNotAuthorized));
    pass(std::chrono::seconds(1));
    EXPECT_TRUE(bob.open() && bob.take_publishes().empty());
    return alice.take_publishes().size();
  }

  // A local client cannot move to the thread of its session.
  TestClient& connect_bob(front::PeerKind kind, const ConnectSpec& spec) {
    for (const std::size_t thread : {0U, 1U}) {
      TestClient& bob = node(0).open(thread, false, kind);
      if (answer_to(bob, "bob", spec).reason_code == mqtt::ReasonCode::kSuccess) {
        return bob;
      }
    }
    throw std::runtime_error("no thread takes Bob");
  }
};

INSTANTIATE_TEST_SUITE_P(Deployments, RefusingPuback,
                         testing::Values(Deployment::kStore, Deployment::kCluster),
                         name_of_deployment);

TEST_P(RefusingPuback, of_a_clean_local_client_returns_the_message) {
  EXPECT_EQ(passed_on(front::PeerKind::kLocalClient, ConnectSpec()), 1U);
}

TEST_P(RefusingPuback, of_a_durable_local_client_returns_the_message) {
  EXPECT_EQ(passed_on(front::PeerKind::kLocalClient, persistent_v5()), 1U);
}

TEST_P(RefusingPuback, of_a_clean_ordinary_client_ends_the_message) {
  EXPECT_EQ(passed_on(front::PeerKind::kClient, ConnectSpec()), 0U);
}

TEST_P(RefusingPuback, of_a_durable_ordinary_client_ends_the_message) {
  EXPECT_EQ(passed_on(front::PeerKind::kClient, persistent_v5()), 0U);
}

}  // namespace
}  // namespace godwit
