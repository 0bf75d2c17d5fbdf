// A client resumes a persistent session with other settings than it began with. The session is
// complete, and every message comes once.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::PacketType;
using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

class Resumed : public testing::Test {
 protected:
  // Resumes the session, which is to end with this connection.
  TestClient& come_for_the_last_time() {
    TestClient& client = world_.open();
    client.send_connect("me", {.clean_start = false});
    EXPECT_TRUE(client.expect<mqtt::Connack>().session_present);
    return client;
  }

  FrontWorld world_;
  TestClient& before_ = world_.connect("me", persistent_v5());
  TestClient& publisher_ = world_.connect("publisher", ConnectSpec{});
};

TEST_F(Resumed, session_that_is_kept_no_longer_gets_each_message_once) {
  subscribe(before_, "t", {.qos = Qos::kExactlyOnce});
  before_.drop();
  publisher_.send(make_publish("t", "away", Qos::kAtLeastOnce, 1));
  TestClient& client = come_for_the_last_time();
  subscribe(client, "other", {.qos = Qos::kAtLeastOnce});
  publisher_.send(make_publish("t", "0"));
  publisher_.send(make_publish("t", "1", Qos::kAtLeastOnce, 2));
  publisher_.send(make_publish("t", "2", Qos::kExactlyOnce, 3));
  publisher_.send(make_publish("other", "x", Qos::kAtLeastOnce, 4));
  EXPECT_EQ(texts_of(client.take_publishes()), (Texts{"away", "0", "1", "2", "x"}));
}

TEST_F(Resumed, session_that_is_kept_no_longer_ends_with_its_connection) {
  subscribe(before_, "t", {.qos = Qos::kAtLeastOnce});
  before_.drop();
  come_for_the_last_time().drop();
  TestClient& back = world_.open();
  back.send_connect("me", persistent_v5());
  EXPECT_FALSE(back.expect<mqtt::Connack>().session_present);
}

// MQTT-4.3.3-10
TEST_F(Resumed, session_knows_the_publishes_that_its_client_repeats) {
  subscribe(before_, "t", {.qos = Qos::kExactlyOnce});
  mqtt::Publish publish = make_publish("t", "x", Qos::kExactlyOnce, 7);
  before_.send(publish);
  before_.drop();
  TestClient& client = come_for_the_last_time();
  publish.dup = true;
  client.send(publish);
  EXPECT_EQ(texts_of(client.take_publishes()), Texts{"x"});
  EXPECT_EQ(client.expect<mqtt::PublishAck>().type, PacketType::kPubrec);
}

// MQTT-3.10.4-2
TEST_F(Resumed, session_gets_nothing_after_unsubscribe) {
  subscribe(before_, "t", {.qos = Qos::kAtLeastOnce});
  before_.drop();
  TestClient& client = come_for_the_last_time();
  unsubscribe(client, "t");
  publisher_.send(make_publish("t", "x", Qos::kAtLeastOnce, 1));
  EXPECT_FALSE(client.has_packets());
}

}  // namespace
}  // namespace godwit
