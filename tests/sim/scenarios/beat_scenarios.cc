// What waits for the beat, and what does not (ADR 0065). The node is alone, so that nothing else
// takes time.

#include "broker/shard_server/client/beat_turns.h"
#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

using std::chrono::milliseconds;

class OnTheBeat : public testing::Test {
 protected:
  OnTheBeat() {
    subscribe(backend_, "t");
    publish(device_, "first");
    world_.advance(std::chrono::seconds(1));
    device_.packets.clear();
    backend_.packets.clear();
  }
  static void subscribe(TestClient& by, std::string_view filter) {
    Bytes raw;
    by.send(make_subscribe(raw, filter, {.qos = mqtt::Qos::kAtLeastOnce}, 999));
  }
  void publish(TestClient& by, std::string_view payload, std::string_view topic = "t") {
    by.send(make_publish(topic, payload, mqtt::Qos::kAtLeastOnce, ++ids_));
  }
  std::string arrived() {
    std::string all;
    for (const std::string& one : texts_of(backend_.take_publishes())) {
      all += one;
    }
    return all;
  }

  FrontWorld world_{{.beat = {front::BeatMode::kFixed, milliseconds(20)}}};
  TestClient& backend_ = world_.connect("backend", persistent_v5());
  TestClient& device_ = world_.connect("device");
  std::uint16_t ids_ = 0;
};

TEST_F(OnTheBeat, a_burst_after_a_pause_is_stored_and_answered_at_the_beat) {
  publish(device_, "a");
  world_.advance(milliseconds(19));
  publish(device_, "b");
  EXPECT_EQ(arrived(), "");
  EXPECT_FALSE(device_.has_packets());
  world_.advance(milliseconds(1));
  EXPECT_EQ(arrived(), "ab");
  EXPECT_EQ(device_.packets.size(), 2U);
}

TEST_F(OnTheBeat, a_client_that_waits_for_each_answer_is_never_held) {
  TestClient& eager = world_.connect("eager");
  for (int count = 1; count <= 30; ++count) {
    publish(eager, "x");
    ASSERT_EQ(eager.packets.size(), count);
    world_.advance(milliseconds(count % 5 == 0 ? 1'000 : 30));
  }
}

TEST_F(OnTheBeat, a_reply_is_not_held) {
  subscribe(device_, "question");
  world_.advance(std::chrono::seconds(1));
  backend_.send(make_publish("question", "?"));
  publish(device_, "a");
  EXPECT_EQ(arrived(), "a");
}

TEST_F(OnTheBeat, an_urgent_publish_takes_only_its_own_lane_along) {
  const auto shard_of = [](const std::string& name) {
    return session::hash_of({3, 4}, TenantId(), name) % shard_server::kShards;
  };
  std::string name = "other";
  while (shard_of(name) == shard_of("backend")) {
    name += "+";
  }
  subscribe(world_.connect(name, persistent_v5()), "elsewhere");
  TestClient& eager = world_.connect("eager");
  publish(device_, "a");
  publish(eager, "x", "elsewhere");
  EXPECT_TRUE(eager.has_packets());
  EXPECT_EQ(arrived(), "");
  publish(eager, "b");
  EXPECT_EQ(arrived(), "ab");
}

TEST_F(OnTheBeat, a_subscribe_does_not_wait_behind_a_held_publish) {
  publish(device_, "a");
  subscribe(device_, "u");
  device_.find<mqtt::Suback>();
  world_.advance(milliseconds(20));
  EXPECT_EQ(arrived(), "a");
}

TEST_F(OnTheBeat, the_end_of_a_connection_stores_what_is_held) {
  publish(device_, "a");
  device_.drop();
  EXPECT_EQ(arrived(), "a");
}

TEST_F(OnTheBeat, a_stop_stores_what_is_held) {
  publish(device_, "a");
  world_.stop();
  world_.settle();
  EXPECT_TRUE(world_.front(0).is_settled());
}

TEST(BeatTurns, shares_are_even_over_ten_seconds_with_any_period_of_bursts) {
  for (const std::size_t members : {2U, 4U, 7U, 50U}) {
    for (const std::uint64_t period : {1U, 4U, 7U, 100U}) {
      shard_server::BeatTurns turns;
      turns.begin_anew(members);
      std::vector<double> counts(members);
      for (std::uint64_t sent = 0; sent < 20'000; ++sent) {
        counts[turns.next(1 + sent / 10 / period * period)] += sent >= 10'000 ? 1 : 0;
      }
      const double even = 10'000.0 / static_cast<double>(members);
      EXPECT_LE(std::ranges::max(counts), 1.1 * even) << members << " " << period;
      EXPECT_GE(std::ranges::min(counts), 0.9 * even) << members << " " << period;
    }
  }
}

}  // namespace
}  // namespace godwit::testkit
