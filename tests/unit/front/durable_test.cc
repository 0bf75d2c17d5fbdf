// These tests cover the behaviour that is special to a session that lives in a shard.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/testkit/shorthand.h"
#include "tests/testkit/world_shards.h"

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

class Durable : public testing::Test {
 protected:
  Durable() {
    subscribe(subscriber_, "t", {.qos = Qos::kExactlyOnce});
    subscriber_.drop();
  }

  FrontWorld world_;
  TestClient& subscriber_ = world_.connect("subscriber", persistent_v5());
  TestClient& publisher_ = world_.connect("publisher", ConnectSpec{});
};

// PUBACK promises that the message is safe, so it waits for the disk.
TEST_F(Durable, publish_is_acknowledged_after_its_commit) {
  publisher_.push(make_publish("t", "x", Qos::kAtLeastOnce, 1));
  ASSERT_TRUE(world_.step());  // Only the front has the message.
  EXPECT_FALSE(publisher_.has_packets());
  world_.settle();
  EXPECT_EQ(publisher_.expect<mqtt::PublishAck>().type, PacketType::kPuback);
}

// MQTT-3.14.4-3: a crash after the client has seen the close must not publish its will.
TEST_F(Durable, connection_is_closed_after_the_commit_of_its_disconnect) {
  ConnectSpec spec;
  spec.will = testkit::WillSpec{};
  TestClient& client = world_.connect("polite", spec);
  client.push(mqtt::Disconnect{});
  ASSERT_TRUE(world_.step());  // Only the front has the DISCONNECT.
  EXPECT_TRUE(client.open());
  world_.settle();
  EXPECT_FALSE(client.open());
}

// MQTT-4.6.0-2: this also holds if a later publish has nothing to wait for.
TEST_F(Durable, publishes_are_acknowledged_in_their_order) {
  publisher_.push(make_publish("t", "x", Qos::kAtLeastOnce, 1));
  publisher_.push(make_publish("nobody", "x", Qos::kAtLeastOnce, 2));
  publisher_.push(make_publish("$SYS/x", "x", Qos::kAtLeastOnce, 3));
  publisher_.push(make_publish("nobody", "x", Qos::kExactlyOnce, 4));
  world_.settle();
  std::vector<std::uint16_t> ids;
  std::vector<ReasonCode> reasons;
  while (publisher_.has_packets()) {
    const auto ack = publisher_.expect<mqtt::PublishAck>();
    ids.push_back(ack.packet_id.value());
    reasons.push_back(ack.reason_code);
  }
  EXPECT_EQ(ids, (std::vector<std::uint16_t>{1, 2, 3, 4}));
  EXPECT_EQ(reasons, (std::vector<ReasonCode>{ReasonCode::kSuccess, ReasonCode::kSuccess,
                                              ReasonCode::kNotAuthorized, ReasonCode::kSuccess}));
}

// MQTT-4.6.0-3: this also holds if a publish is refused at once while the previous one waits for
// its shard.
TEST_F(Durable, session_is_answered_in_the_order_of_its_publishes) {
  TestClient& client = world_.connect("client", persistent_v5());
  client.push(make_publish("t", "x", Qos::kExactlyOnce, 1));
  client.push(make_publish("$SYS/x", "x", Qos::kExactlyOnce, 2));
  client.push(make_publish("t", "x", Qos::kExactlyOnce, 3));
  world_.settle();
  for (const std::uint16_t id : testkit::Numbers{1, 2, 3}) {
    const auto ack = client.expect<mqtt::PublishAck>();
    EXPECT_EQ(ack.packet_id.value(), id);
    EXPECT_EQ(ack.reason_code, id == 2 ? ReasonCode::kNotAuthorized : ReasonCode::kSuccess);
  }
}

// A clean client's QoS 2 publish that is repeated while it waits to be safe gets one answer.
TEST_F(Durable, repeat_of_a_waiting_publish_is_answered_once) {
  mqtt::Publish publish = make_publish("t", "x", Qos::kExactlyOnce, 7);
  publisher_.push(publish);
  publish.dup = true;
  publisher_.push(publish);
  world_.settle();
  EXPECT_EQ(publisher_.expect<mqtt::PublishAck>().type, PacketType::kPubrec);
  EXPECT_FALSE(publisher_.has_packets());
  EXPECT_EQ(world_.metric("godwit_queue_messages"), 1);
}

// MQTT-4.3.3-10: the message already counts against the Receive Maximum.
TEST(DurableReceiveMaximum, is_not_exceeded_by_a_repeat) {
  testkit::WorldOptions options;
  options.limits.receive_maximum = 1;
  FrontWorld world(options);
  TestClient& client = world.connect("client", persistent_v5());
  mqtt::Publish publish = make_publish("t", "x", Qos::kExactlyOnce, 1);
  client.send(publish);
  publish.dup = true;
  client.send(publish);
  EXPECT_EQ(client.expect<mqtt::PublishAck>().type, PacketType::kPubrec);
  EXPECT_EQ(client.expect<mqtt::PublishAck>().type, PacketType::kPubrec);
  client.send(make_publish("t", "x", Qos::kExactlyOnce, 2));
  EXPECT_EQ(client.expect<mqtt::Disconnect>().reason_code, ReasonCode::kReceiveMaximumExceeded);
}

// A QoS 0 message takes the short path and is not stored for any session.
TEST_F(Durable, session_gets_qos_0_only_while_its_client_is_there) {
  publisher_.send(make_publish("t", "missed"));
  TestClient& back = world_.connect("subscriber", persistent_v5());
  publisher_.send(make_publish("t", "heard"));
  EXPECT_EQ(texts_of(back.take_publishes()), std::vector<std::string>{"heard"});
}

// P-5: a clean session's will is in a shard, and the rest of the session is not.
TEST_F(Durable, shard_keeps_the_will_of_a_clean_client_and_nothing_else) {
  ConnectSpec spec;
  spec.will = testkit::WillSpec{.topic = "t", .payload = "gone", .qos = Qos::kAtLeastOnce};
  TestClient& dying = world_.connect("dying", spec);
  subscribe(dying, "t", {.qos = Qos::kAtLeastOnce});
  dying.drop();
  EXPECT_EQ(world_.metric("godwit_queue_messages"), 1);
  TestClient& back = world_.connect("subscriber", persistent_v5());
  EXPECT_EQ(texts_of(back.take_publishes()), std::vector<std::string>{"gone"});
}

// MQTT-3.3.1-9: the client has asked for the retained messages, and the SUBACK has confirmed that.
TEST(DurableStart, brings_retained_messages_that_a_subscriber_had_not_got_at_a_crash) {
  shard_server::Disk disk;
  {
    const testkit::WorldProcess first{disk, 1, Instant(std::chrono::hours(1)), {}};
    FrontWorld world({.process = &first});
    TestClient& client = world.connect("subscriber", persistent_v5());
    client.send(make_publish("t", "kept", Qos::kAtLeastOnce, 1, true));
    client.expect<mqtt::PublishAck>();
    Bytes raw;
    client.push(testkit::make_subscribe(raw, "#", {.qos = Qos::kAtLeastOnce}));
    while (!client.has_packets()) {
      ASSERT_TRUE(world.step());
    }
    client.expect<mqtt::Suback>();
    ASSERT_FALSE(client.has_packets());
  }
  const testkit::WorldProcess second{disk, 2, Instant(std::chrono::hours(2)), {}};
  FrontWorld world({.process = &second});
  TestClient& back = world.open();
  back.send_connect("subscriber", persistent_v5());
  EXPECT_TRUE(back.expect<mqtt::Connack>().session_present);
  EXPECT_EQ(texts_of(back.take_publishes()), std::vector<std::string>{"kept"});
}

// Otherwise any client that may connect could fill the memory with sessions that never end, and
// they would come back after each start.
TEST(DurableBounds, refuse_new_sessions_when_there_are_too_many) {
  shard_server::Disk disk;
  const testkit::WorldProcess process{
      disk, 1, Instant(std::chrono::hours(1)), {.session_bytes_max = 4'000}};
  FrontWorld world({.process = &process});
  int refused = 0;
  for (int i = 0; i < 100; ++i) {
    TestClient& client = world.open();
    client.send_connect("c" + std::to_string(i), persistent_v5());
    const ReasonCode answer = client.expect<mqtt::Connack>().reason_code;
    refused += answer == ReasonCode::kServerBusy ? 1 : 0;
    EXPECT_TRUE(answer == ReasonCode::kSuccess || answer == ReasonCode::kServerBusy);
    client.drop();
  }
  EXPECT_GT(refused, 50);
  world.connect("c0", persistent_v5());  // Existing sessions and clean clients are still admitted.
  world.connect("clean", ConnectSpec{});
}

// MQTT-3.1.2-4: a clean start ends the session that a shard has for this client id, even if the new
// client would not otherwise need the shard.
TEST_F(Durable, session_ends_when_its_id_comes_as_a_clean_client) {
  publisher_.send(make_publish("t", "old", Qos::kAtLeastOnce, 1));
  TestClient& clean = world_.connect("subscriber", ConnectSpec{});
  EXPECT_FALSE(clean.has_packets());
  clean.drop();
  TestClient& back = world_.open();
  back.send_connect("subscriber", persistent_v5());
  EXPECT_FALSE(back.expect<mqtt::Connack>().session_present);
  EXPECT_FALSE(back.has_packets());
}

// E-069: here the shard detects the error.
TEST_F(Durable, acknowledgement_by_the_wrong_packet_ends_the_connection) {
  TestClient& back = world_.connect("subscriber", persistent_v5());
  publisher_.send(make_publish("t", "x", Qos::kExactlyOnce, 1));
  const auto publish = back.expect<mqtt::Publish>();
  back.send(make_ack(PacketType::kPuback, publish.packet_id));
  EXPECT_EQ(back.expect<mqtt::Disconnect>().reason_code, ReasonCode::kProtocolError);
}

// A shard sends only the topic of a message that has expired in its outbox.
TEST(Outbox, message_that_has_expired_counts_for_each_receiver_of_the_node) {
  FrontWorld world({.thread_count = 2});
  std::vector<TestClient*> clients;
  const auto add = [&](const ConnectSpec& spec, std::string_view filter, Qos qos) {
    clients.push_back(&world.connect(std::to_string(clients.size()), spec, clients.size() % 2));
    subscribe(*clients.back(), filter, {.qos = qos});
  };
  for (int each = 0; each < 4; ++each) {
    add({}, "t", Qos::kExactlyOnce);
    add({}, "$share/g/t", Qos::kAtLeastOnce);
    add({}, "t", Qos::kAtMostOnce);
  }
  add(persistent_v5(), "t", Qos::kAtMostOnce);
  add(persistent_v5(), "t", Qos::kAtLeastOnce);  // The shards count for these two.
  add(persistent_v5(), "$share/stored/t", Qos::kAtLeastOnce);
  const std::string record(records::shared_record({.topic = mqtt::TopicName::from_checked("t"),
                                                   .payload = as_bytes("x"),
                                                   .qos = Qos::kExactlyOnce,
                                                   .retain = true,
                                                   .lifetime = std::chrono::seconds(1)})
                               .view());
  world.tell(records::ForNode{.record = records::aged(record, std::chrono::seconds(2))});
  world.settle();
  EXPECT_EQ(world.metric("godwit_messages_dropped_total", "expired"), 8 + 1 + 1);
  for (const TestClient* client : clients) {
    EXPECT_FALSE(client->has_packets());
  }
}

// An invalid delay ends a connection of MQTT 3.x, but not before its earlier publish is answered.
class LateClose : public testing::Test {
 protected:
  LateClose() {
    subscribe(world_.connect("subscriber", persistent_v5()), "t", {.qos = Qos::kAtLeastOnce});
    client_.push(make_publish("t", "before", Qos::kAtLeastOnce, 1));
    client_.push(make_publish("$delayed/soon/t", "x", Qos::kAtLeastOnce, 2));
    client_.push(make_publish("t", "after", Qos::kAtLeastOnce, 3));
    EXPECT_TRUE(world_.step());  // Only the front has the first message.
    EXPECT_TRUE(client_.open());
  }
  // Returns the payloads that the subscriber gets after a new CONNECT.
  std::vector<std::string> stored() {
    return texts_of(world_.connect("subscriber", persistent_v5()).take_publishes());
  }

  FrontWorld world_{{.delayed = {.messages_max = 10}}};
  TestClient& client_ = world_.connect("old");
};

TEST_F(LateClose, comes_after_the_answer) {
  world_.settle();
  EXPECT_EQ(client_.expect<mqtt::PublishAck>().packet_id, PacketId(1));
  EXPECT_FALSE(client_.has_packets());
  EXPECT_FALSE(client_.open());
  EXPECT_EQ(stored(), std::vector<std::string>{"before"});
}

TEST_F(LateClose, spares_a_connection_that_takes_over_meanwhile) {
  TestClient& next = world_.connect("old");
  EXPECT_FALSE(client_.open());
  next.send(make_publish("t", "next", Qos::kAtLeastOnce, 1));
  EXPECT_EQ(next.expect<mqtt::PublishAck>().packet_id, PacketId(1));
  EXPECT_TRUE(next.open());
  EXPECT_EQ(stored(), (std::vector<std::string>{"before", "next"}));
}

TEST_F(LateClose, does_not_hold_up_a_stop) {
  world_.stop();
  EXPECT_FALSE(client_.open());
  EXPECT_EQ(world_.connection_count(), 0U);
}

}  // namespace
}  // namespace godwit
