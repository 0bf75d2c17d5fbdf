// When the broker stops, it publishes wills, sends its last packets and accepts nothing new.

#include <gtest/gtest.h>

#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::ProtocolVersion;
using mqtt::Qos;
using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::WillSpec;

// E-116: 3.x is closed without a DISCONNECT.
TEST(Stop, tells_5_0_clients_and_closes_all) {
  FrontWorld world;
  ConnectSpec spec;
  TestClient& young = world.connect("young", spec);
  spec.version = ProtocolVersion::k3_1_1;
  TestClient& old = world.connect("old", spec);
  TestClient& silent = world.open();
  world.hold_authentications = true;
  TestClient& waiting = world.open();
  waiting.send_connect("waiting", {});
  (void)old.take_bytes();

  world.stop();

  EXPECT_EQ(young.expect<mqtt::Disconnect>().reason_code, ReasonCode::kServerShuttingDown);
  for (TestClient* client : {&young, &old, &silent, &waiting}) {
    EXPECT_TRUE(client->closed);
  }
  EXPECT_TRUE(old.take_bytes().empty());
  EXPECT_TRUE(silent.take_bytes().empty());
  EXPECT_TRUE(waiting.take_bytes().empty());
  world.answer_authentications();
  testkit::expect_gauges_at_zero(world);
  front::Turn turn{world.now()};
  EXPECT_FALSE(world.front(0).accept({"late", "tcp"}, turn).has_value());
}

// Wills go first, so that their subscribers get them before DISCONNECT, whoever connected first.
TEST(Stop, publishes_every_will_before_it_tells_anybody_to_go) {
  FrontWorld world;
  TestClient& early = world.connect("early", ConnectSpec{});
  subscribe(early, "will", {.qos = Qos::kAtLeastOnce});
  ConnectSpec spec;
  spec.will = WillSpec{};
  TestClient& dying = world.connect("dying", spec);
  TestClient& late = world.connect("late", ConnectSpec{});
  subscribe(late, "will", {.qos = Qos::kAtLeastOnce});

  world.stop();

  for (TestClient* watcher : {&early, &late}) {
    EXPECT_EQ(testkit::text_of(watcher->expect<mqtt::Publish>()), "gone");
    EXPECT_EQ(watcher->expect<mqtt::Disconnect>().reason_code, ReasonCode::kServerShuttingDown);
  }
  EXPECT_TRUE(dying.closed);
  EXPECT_EQ(world.metric("godwit_wills_published_total"), 1);
}

// The shards publish the wills of the disconnected clients. A subscriber with a persistent session
// gets them when it is back, whatever happens to this process.
TEST(Stop, leaves_wills_to_those_who_watch_durably) {
  FrontWorld world;
  TestClient& watcher = world.connect("watcher", persistent_v5());
  subscribe(watcher, "will", {.qos = mqtt::Qos::kAtLeastOnce});
  watcher.drop();
  ConnectSpec spec;
  spec.will = WillSpec{.qos = mqtt::Qos::kAtLeastOnce};
  world.connect("dying", spec);
  world.stop();
  EXPECT_EQ(world.metric("godwit_queue_messages"), 1);
}

// MQTT-3.1.3-9: the client may be back before its will is due.
TEST(Stop, leaves_a_delayed_will_to_the_session_that_goes_on) {
  FrontWorld world;
  TestClient& watcher = world.connect("watcher", ConnectSpec{});
  subscribe(watcher, "will");
  ConnectSpec spec = persistent_v5();
  spec.will = WillSpec{.delay_seconds = 60};
  world.connect("restarted", spec);
  spec.will->delay_seconds = 0;
  spec.will->payload = "at once";
  world.connect("gone", spec);
  world.stop();
  EXPECT_EQ(testkit::texts_of(watcher.take_publishes()), std::vector<std::string>{"at once"});
}

// E-023: sessions live in memory, so they end with the process, and their wills go out once.
TEST(Stop, publishes_delayed_wills_too_once) {
  FrontWorld world({.is_in_memory = true});
  ConnectSpec spec = persistent_v5();
  spec.will = WillSpec{.payload = "absent", .delay_seconds = 60};
  world.connect("absent", spec).drop();
  spec.will->payload = "present";
  world.connect("present", spec);
  TestClient& watcher = world.connect("watcher", ConnectSpec{});
  subscribe(watcher, "will");

  world.stop();

  auto wills = testkit::texts_of(watcher.take_publishes());
  std::sort(wills.begin(), wills.end());
  EXPECT_EQ(wills, (std::vector<std::string>{"absent", "present"}));
  world.advance(std::chrono::seconds(100));
  EXPECT_EQ(world.metric("godwit_wills_published_total"), 2);
}

// E-023: a queue in memory ends with the process, so the will passes it and arrives at QoS 0.
TEST(Stop, in_memory_gives_a_will_once_to_a_connected_persistent_subscriber) {
  for (const std::uint32_t delay_seconds : {0U, 60U}) {
    SCOPED_TRACE("delay " + std::to_string(delay_seconds));
    FrontWorld world({.is_in_memory = true});
    TestClient& watcher = world.connect("watcher", persistent_v5());
    subscribe(watcher, "will", {.qos = Qos::kAtLeastOnce});
    ConnectSpec spec = delay_seconds == 0 ? ConnectSpec{} : persistent_v5();
    spec.will = WillSpec{.qos = Qos::kAtLeastOnce, .delay_seconds = delay_seconds};
    world.connect("dying", spec);

    world.stop();

    const auto will = watcher.expect<mqtt::Publish>();
    EXPECT_EQ(testkit::text_of(will), "gone");
    EXPECT_EQ(will.qos, Qos::kAtMostOnce);
    EXPECT_EQ(watcher.expect<mqtt::Disconnect>().reason_code, ReasonCode::kServerShuttingDown);
    EXPECT_FALSE(watcher.has_packets());
    EXPECT_EQ(world.metric("godwit_wills_published_total"), 1);
  }
}

// A socket that is moving between threads arrives at a thread that is stopping.
TEST(Stop, closes_connections_that_change_threads_meanwhile) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    FrontWorld world({.thread_count = 3, .seed = seed});
    world.connect("c", persistent_v5(), 0);
    std::vector<TestClient*> clients;
    for (std::size_t i = 0; i < 4; ++i) {
      clients.push_back(&world.open(i % 3));
      clients.back()->push_connect("c", persistent_v5());
    }
    for (std::uint64_t steps = seed % 13; steps > 0 && world.step(); --steps) {
    }
    world.stop();
    EXPECT_EQ(world.connection_count(), 0U);
    for (TestClient* client : clients) {
      EXPECT_TRUE(client->closed);
    }
  }
}

TEST(Stop, in_memory_gives_the_wills_of_all_threads_to_the_subscribers_of_all) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    FrontWorld world({.is_in_memory = true, .thread_count = 3, .seed = seed});
    std::vector<TestClient*> watchers;
    for (std::size_t i = 0; i < 6; ++i) {
      const std::string name = std::to_string(i);
      world.connect("dying" + name, ConnectSpec{.will = WillSpec{.payload = name}}, i % 3);
      watchers.push_back(&world.connect("watcher" + name, ConnectSpec{}, i % 3));
      subscribe(*watchers.back(), i < 3 ? "will" : "$share/" + name + "/will");
    }
    world.stop();
    for (TestClient* watcher : watchers) {
      auto wills = testkit::texts_of(watcher->take_publishes());
      std::sort(wills.begin(), wills.end());
      EXPECT_EQ(wills, (std::vector<std::string>{"0", "1", "2", "3", "4", "5"}));
      EXPECT_TRUE(watcher->closed);
    }
  }
}

}  // namespace
}  // namespace godwit
