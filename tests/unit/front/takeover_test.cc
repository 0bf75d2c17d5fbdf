// In these tests, a client id connects again while it is still connected.

#include <gtest/gtest.h>

#include <random>

#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::ProtocolVersion;
using mqtt::Qos;
using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::text_of;
using testkit::texts_of;

// MQTT-3.1.4-3, MQTT311-3.1.4-2, E-116.
TEST(Takeover, closes_the_older_connection_and_tells_it_if_it_can_be_told) {
  FrontWorld world;
  TestClient& first = world.connect("c", ConnectSpec{});
  ConnectSpec old;
  old.version = ProtocolVersion::k3_1_1;
  TestClient& second = world.connect("c", old);
  EXPECT_TRUE(first.closed);
  EXPECT_EQ(first.expect<mqtt::Disconnect>().reason_code, ReasonCode::kSessionTakenOver);
  (void)second.take_bytes();

  TestClient& third = world.connect("c", ConnectSpec{});

  EXPECT_TRUE(second.closed);
  EXPECT_TRUE(second.take_bytes().empty());
  EXPECT_TRUE(third.open());
  EXPECT_EQ(world.metric("godwit_connections"), 1);
  EXPECT_EQ(world.metric("godwit_sessions"), 1);
  EXPECT_EQ(world.metric("godwit_session_takeovers_total"), 2);
}

// E-008.
TEST(Takeover, goes_on_with_a_kept_session) {
  FrontWorld world;
  TestClient& publisher = world.connect("publisher");
  TestClient& first = world.connect("c", persistent_v5());
  subscribe(first, "t", {.qos = Qos::kExactlyOnce});
  publisher.send(make_publish("t", "x", Qos::kExactlyOnce, 1));
  const auto original = first.expect<mqtt::Publish>();

  TestClient& second = world.open();
  second.send_connect("c", persistent_v5());

  EXPECT_TRUE(second.expect<mqtt::Connack>().session_present);
  const auto again = second.expect<mqtt::Publish>();
  EXPECT_TRUE(again.dup);
  EXPECT_EQ(again.packet_id, original.packet_id);
  publisher.send(make_publish("t", "y", Qos::kAtMostOnce));
  EXPECT_EQ(text_of(second.expect<mqtt::Publish>()), "y");
}

// E-008: the old connection's interval decides, whatever the new connection asks for.
TEST(Takeover, ends_a_session_that_was_not_kept) {
  FrontWorld world;
  TestClient& first = world.connect("c", ConnectSpec{});
  subscribe(first, "t", {.qos = Qos::kExactlyOnce});

  TestClient& second = world.open();
  second.send_connect("c", persistent_v5());

  EXPECT_FALSE(second.expect<mqtt::Connack>().session_present);
  EXPECT_EQ(world.metric("godwit_subscriptions"), 0);
  EXPECT_EQ(first.expect<mqtt::Disconnect>().reason_code, ReasonCode::kSessionTakenOver);
}

// E-016: the will delay is 0 or more, and the session continues or ends.
TEST(Takeover, treats_the_will_by_its_delay_and_the_fate_of_the_session) {
  struct Row {
    std::uint32_t delay;
    std::uint32_t old_expiry;
    bool clean_start;
    bool published;
  };
  for (const Row& row : {Row{0, 60, false, true}, Row{5, 60, false, false}, Row{5, 60, true, true},
                         Row{5, 0, false, true}, Row{0, 60, true, true}, Row{0, 0, false, true}}) {
    SCOPED_TRACE("delay " + std::to_string(row.delay) + " expiry " +
                 std::to_string(row.old_expiry) + (row.clean_start ? " clean" : ""));
    FrontWorld world;
    TestClient& watcher = world.connect("watcher");
    subscribe(watcher, "will");
    ConnectSpec old = persistent_v5(row.old_expiry);
    old.will = testkit::WillSpec{.delay_seconds = row.delay};
    world.connect("c", old);
    ConnectSpec young = persistent_v5(60);
    young.clean_start = row.clean_start;

    TestClient& second = world.connect("c", young);

    EXPECT_EQ(watcher.take_publishes().size(), row.published ? 1U : 0U);
    world.advance(std::chrono::seconds(100));
    second.send(mqtt::Disconnect{});
    world.advance(std::chrono::seconds(100));
    EXPECT_TRUE(watcher.take_publishes().empty());
  }
}

// The old connection's packets count only until the new connection arrives.
TEST(Takeover, does_not_hear_the_older_connection_any_more) {
  FrontWorld world;
  TestClient& subscriber = world.connect("subscriber");
  subscribe(subscriber, "t");
  TestClient& first = world.connect("c", ConnectSpec{});
  TestClient& second = world.open();
  second.push_connect("c", ConnectSpec{});
  first.push(make_publish("t", "before"));
  world.settle();
  first.push(make_publish("t", "after"));
  world.settle();
  EXPECT_EQ(texts_of(subscriber.take_publishes()), std::vector<std::string>{"before"});
}

// The old socket fails in the same turn in which the new connection takes over. The front learns of
// the loss after it has closed the connection.
TEST(Takeover, meets_a_loss_of_the_older_connection_in_the_same_turn) {
  for (const std::size_t thread : {0U, 1U}) {
    FrontWorld world({.thread_count = 2});
    TestClient& first = world.connect("c", persistent_v5(), 0);
    TestClient& second = world.open(thread);
    second.push_connect("c", persistent_v5());
    first.cut();
    world.settle();
    EXPECT_TRUE(second.expect<mqtt::Connack>().session_present);
    EXPECT_EQ(world.metric("godwit_connections"), 1);
    EXPECT_EQ(world.connection_count(), 1U);
  }
}

// MQTT-3.1.4-3: the connections race 100 times, and exactly one survives each time.
TEST(Takeover, leaves_exactly_one_connection_of_many_that_race) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937_64 random(seed);
    const auto threads = static_cast<std::uint16_t>(1 + random() % 3);
    FrontWorld world({.thread_count = threads, .seed = seed});
    std::vector<TestClient*> clients;
    for (int i = 0; i < 6; ++i) {
      clients.push_back(&world.open(random() % threads));
      ConnectSpec spec = random() % 2 == 0 ? persistent_v5() : ConnectSpec{};
      spec.clean_start = random() % 2 == 0;
      clients.back()->push_connect("c", spec);
      for (std::uint64_t steps = random() % 8; steps > 0 && world.step(); --steps) {
      }
    }
    world.settle();
    const auto open = std::count_if(clients.begin(), clients.end(),
                                    [](const TestClient* client) { return client->open(); });
    EXPECT_EQ(open, 1);
    EXPECT_EQ(world.metric("godwit_connections"), 1);
    EXPECT_EQ(world.metric("godwit_sessions"), 1);
    for (TestClient* client : clients) {
      if (!client->closed) {
        continue;
      }
      const ReasonCode answer = client->expect<mqtt::Connack>().reason_code;
      if (answer == ReasonCode::kSuccess) {
        EXPECT_EQ(client->expect<mqtt::Disconnect>().reason_code, ReasonCode::kSessionTakenOver);
      } else {
        // The connection was taken over before its shard had opened the session for it.
        EXPECT_EQ(answer, ReasonCode::kServerBusy);
      }
    }
    // The survivor's session is intact.
    const auto survivor = std::find_if(clients.begin(), clients.end(),
                                       [](const TestClient* client) { return client->open(); });
    ASSERT_NE(survivor, clients.end());
    (*survivor)->packets.clear();
    EXPECT_EQ(subscribe(**survivor, "t"), ReasonCode::kSuccess);
    (*survivor)->send(make_publish("t", "x"));
    EXPECT_EQ(text_of((*survivor)->expect<mqtt::Publish>()), "x");
  }
}

// Stalls the second thread, and returns a client of the first that waits for its answer.
TestClient& connect_behind_stalled_thread(FrontWorld& world) {
  world.stall_after_reading(1);
  world.open(1).send_connect("stalls", persistent_v5());
  for (int number = 0;; ++number) {
    TestClient& client = world.open(0);
    client.send_connect("c" + std::to_string(number), persistent_v5());
    if (!client.has_packets()) {
      return client;
    }
  }
}

// `advance` would wait for the timers of the stalled thread.
void pass(FrontWorld& world, std::chrono::seconds time) {
  constexpr std::chrono::milliseconds kStep(100);
  for (auto steps = time / kStep; steps > 0; --steps) {
    world.pass_time(kStep);
    world.settle();
  }
}

TEST(Takeover, may_take_longer_than_a_client_has_for_its_connect) {
  FrontWorld world({.thread_count = 2});
  TestClient& client = connect_behind_stalled_thread(world);
  pass(world, std::chrono::seconds(14));
  ASSERT_TRUE(client.open());
  world.go_on(1);
  world.settle();
  EXPECT_EQ(client.expect<mqtt::Connack>().reason_code, ReasonCode::kSuccess);
}

TEST(Takeover, is_refused_with_a_reason_at_the_session_deadline) {
  FrontWorld world({.thread_count = 2});
  TestClient& client = connect_behind_stalled_thread(world);
  pass(world, std::chrono::seconds(16));
  EXPECT_EQ(client.expect<mqtt::Connack>().reason_code, ReasonCode::kServerUnavailable);
  EXPECT_FALSE(client.open());
  EXPECT_EQ(world.metric("godwit_connects_refused_total", "server_unavailable"), 1);
}

}  // namespace
}  // namespace godwit
