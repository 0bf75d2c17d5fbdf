// The packets of one connection take effect in order, whether or not the client waits for replies.

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/unit/front/cluster_fixture.h"

namespace godwit {
namespace {

using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::make_publish;
using testkit::make_subscribe;
using testkit::make_unsubscribe;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

// Puts all packets into the socket at once.
void push_subscribe_and_publish(TestClient& client) {
  Bytes raw;
  client.push(make_subscribe(raw, "t", {.qos = Qos::kExactlyOnce}));
  client.push(make_publish("t", "0"));
  client.push(make_publish("t", "1", Qos::kAtLeastOnce, 1));
  client.push(make_publish("t", "2", Qos::kExactlyOnce, 2));
}

// P-22: each QoS has an order of its own.
Texts sorted_texts(TestClient& client) {
  Texts texts = texts_of(client.take_publishes());
  std::ranges::sort(texts);
  return texts;
}

class SubscribeOrder : public testing::Test {
 protected:
  FrontWorld world_;
  TestClient& client_ = world_.connect("client", persistent_v5());
};

TEST_F(SubscribeOrder, publish_comes_back_by_the_subscribe_in_front_of_it) {
  push_subscribe_and_publish(client_);
  world_.settle();
  EXPECT_EQ(sorted_texts(client_), (Texts{"0", "1", "2"}));
}

// Many subscriptions are requested at once and share a commit.
TEST_F(SubscribeOrder, subscribes_do_not_wait_for_each_other) {
  for (std::uint16_t id = 1; id <= 50; ++id) {
    Bytes raw;
    client_.push(make_subscribe(raw, "t/" + std::to_string(id), {.qos = Qos::kAtLeastOnce}, id));
  }
  ASSERT_TRUE(world_.step());
  EXPECT_TRUE(client_.was_heard());
  world_.settle();
  for (std::uint16_t id = 1; id <= 50; ++id) {
    EXPECT_EQ(client_.expect<mqtt::Suback>().packet_id.value(), id);
  }
}

// MQTT-3.10.4-2
TEST_F(SubscribeOrder, publish_does_not_come_back_behind_an_unsubscribe) {
  subscribe(client_, "t", {.qos = Qos::kAtLeastOnce});
  Bytes raw;
  client_.push(make_unsubscribe(raw, "t"));
  client_.push(make_publish("t", "x", Qos::kAtLeastOnce, 1));
  world_.settle();
  EXPECT_TRUE(client_.take_publishes().empty());
}

TEST_F(SubscribeOrder, publish_comes_back_in_front_of_an_unsubscribe) {
  subscribe(client_, "t", {.qos = Qos::kAtLeastOnce});
  client_.push(make_publish("t", "x", Qos::kAtLeastOnce, 1));
  Bytes raw;
  client_.push(make_unsubscribe(raw, "t"));
  world_.settle();
  EXPECT_EQ(texts_of(client_.take_publishes()), Texts{"x"});
}

// The copy at QoS 0 takes another path than the copy at QoS 1.
TEST_F(SubscribeOrder, publish_of_qos_2_comes_once_in_front_of_an_unsubscribe) {
  subscribe(client_, "t");
  subscribe(client_, "#", {.qos = Qos::kAtLeastOnce});
  client_.push(make_publish("t", "x", Qos::kExactlyOnce, 1));
  Bytes raw;
  client_.push(make_unsubscribe(raw, "#"));
  world_.settle();
  EXPECT_EQ(texts_of(client_.take_publishes()), Texts{"x"});
}

// MQTT-3.8.3-3: the message comes neither live nor from a retained read, although it is already
// stored when the read runs.
TEST_F(SubscribeOrder, own_retained_message_does_not_come_back_with_no_local) {
  Bytes raw;
  client_.push(make_subscribe(raw, "t/+", {.qos = Qos::kAtLeastOnce, .no_local = true}));
  client_.push(make_publish("t/0", "0", Qos::kAtMostOnce, 0, true));
  client_.push(make_publish("t/1", "1", Qos::kAtLeastOnce, 1, true));
  client_.push(make_publish("t/2", "2", Qos::kExactlyOnce, 2, true));
  world_.settle();
  EXPECT_TRUE(client_.take_publishes().empty());
}

// MQTT-3.3.1-9: the first SUBSCRIBE asks for retained messages, and the second changes the options.
TEST_F(SubscribeOrder, retained_message_comes_by_a_subscription_that_is_changed_at_once) {
  client_.send(make_publish("t", "x", Qos::kAtLeastOnce, 1, true));
  Bytes first;
  client_.push(make_subscribe(first, "t", {.qos = Qos::kAtLeastOnce}));
  Bytes second;
  client_.push(
      make_subscribe(second, "t", {.retain_handling = mqtt::RetainHandling::kSendIfNew}, 2));
  world_.settle();
  EXPECT_EQ(texts_of(client_.take_publishes()), Texts{"x"});
}

class ClusterOrder : public Cluster {
 protected:
  // Tries several client ids, so that some sessions are in shards that another node leads.
  void expect_own_messages(const ConnectSpec& spec) {
    for (const std::string id : {"a", "b", "c", "d", "e", "f", "g", "h"}) {
      TestClient& client = cluster_.connect(0, id, spec);
      push_subscribe_and_publish(client);
      cluster_.pass(std::chrono::seconds(1));
      EXPECT_EQ(sorted_texts(client), (Texts{"0", "1", "2"})) << id;
      client.drop();
    }
  }
};

TEST_F(ClusterOrder, publish_of_a_clean_client_comes_back) { expect_own_messages(ConnectSpec{}); }

TEST_F(ClusterOrder, publish_of_a_kept_session_comes_back) { expect_own_messages(persistent_v5()); }

}  // namespace
}  // namespace godwit
