// Fronts hold clients to their rates and quotas, and ban those that flap.

#include <gtest/gtest.h>

#include "broker/front/common/rates/rate_plan.h"
#include "broker/front/connections/steering/steering.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using front::RateScope;
using mqtt::ReasonCode;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testkit::TestClient;

struct RatedWorld : testkit::FrontWorld {
  explicit RatedWorld(const front::RateRule& rule, const front::FlappingRule& flapping = {})
      : FrontWorld({.thread_count = 2, .rates = front::RatePlan::make({rule}, flapping)}) {}

  TestClient& log_in(std::string_view id, const std::string& user = "ann", std::size_t thread = 0) {
    return connect(id, testkit::ConnectSpec{.user_name = user}, thread);
  }
  ReasonCode attempt(std::string_view id, const std::string& user = "ann",
                     const std::string& address = {}) {
    TestClient& client = open(++attempts % 2);
    identify(client, {.address = address});
    client.send_connect(id, {.user_name = user});
    return client.expect<mqtt::Connack>().reason_code;
  }
  // Each packet has 8 bytes more than its payload.
  void flood(TestClient& client, std::uint16_t count, std::size_t payload_bytes = 0) {
    for (std::uint16_t id = 1; id <= count; ++id) {
      client.push(
          testkit::make_publish("t", std::string(payload_bytes, 'x'), mqtt::Qos::kAtLeastOnce, id));
    }
    settle();
  }
  void reload(const std::vector<front::RateRule>& rules) {
    front::Turn turn{now()};
    front(0).steering(turn).set_rates(front::RatePlan::make(rules));
    publish_internal("$SYS/turn", "");
    settle();
  }

  std::size_t attempts = 0;
};

TEST(Rates, let_a_burst_pass_and_then_one_message_at_a_time) {
  RatedWorld world({.messages = {10, 3}});
  TestClient& client = world.log_in("a");
  world.flood(client, 20);
  world.advance(milliseconds(99));
  EXPECT_EQ(client.packets.size(), 3U);
  EXPECT_EQ(world.metric("godwit_rate_slowed_clients"), 1);
  world.advance(milliseconds(901));
  EXPECT_EQ(client.packets.size(), 13U);
  TestClient& other = world.log_in("b");
  world.flood(other, 3);
  EXPECT_EQ(other.packets.size(), 3U);
  world.advance(seconds(1));
  for (std::uint16_t id = 1; id <= 20; ++id) {
    EXPECT_EQ(client.expect<mqtt::PublishAck>().packet_id, mqtt::PacketId(id));
  }
  EXPECT_EQ(world.metric("godwit_rate_slowed_clients"), 0);
}

TEST(Rates, are_reached_with_twenty_wake_ups_a_second) {
  RatedWorld world({.messages = {200}});
  TestClient& client = world.log_in("a");
  world.flood(client, 500);
  world.advance(seconds(1));
  EXPECT_EQ(client.packets.size(), 400U);
  EXPECT_LE(world.metric("godwit_rate_delays_total"), 21);
}

TEST(Rates, are_reached_with_the_smallest_burst) {
  RatedWorld world({.messages = {1'000, 1}});
  TestClient& client = world.log_in("a");
  world.flood(client, 200);
  world.advance(milliseconds(100));
  EXPECT_EQ(client.packets.size(), 110U);
}

TEST(Rates, let_a_large_message_pass_and_spare_the_keep_alive_while_it_is_paid_off) {
  RatedWorld world({.bytes = {10}});
  TestClient& client = world.connect("a", testkit::ConnectSpec{.keep_alive_seconds = 1});
  world.flood(client, 2, 92);
  world.advance(milliseconds(9'999));
  EXPECT_EQ(client.packets.size(), 1U);
  world.advance(milliseconds(1'400));
  EXPECT_EQ(client.packets.size(), 2U);
  EXPECT_TRUE(client.open());
  world.advance(seconds(1));
  EXPECT_FALSE(client.open());
}

TEST(Rates, are_neither_refilled_nor_used_up_by_reconnecting) {
  RatedWorld world({.messages = {1}});
  for (std::size_t round = 0; round < 5; ++round) {
    TestClient& client = world.log_in("a", "ann", round % 2);
    world.flood(client, 2);
    EXPECT_EQ(client.packets.size(), round == 0 ? 1U : 0U);
    client.drop();
  }
  TestClient& client = world.log_in("a");
  world.flood(client, 2);
  world.advance(seconds(1));
  EXPECT_EQ(client.packets.size(), 1U);
}

TEST(Rates, are_shared_evenly_across_threads) {
  for (const RateScope per : {RateScope::kUser, RateScope::kAddress, RateScope::kAll}) {
    RatedWorld world({.per = per, .messages = {10, 1}});
    TestClient& first = world.log_in("a", "ann", 0);
    TestClient& second = world.log_in("b", "ann", 1);
    world.flood(first, 30);
    world.flood(second, 30);
    world.advance(seconds(2));
    EXPECT_EQ(first.packets.size(), 11U);
    EXPECT_EQ(second.packets.size(), 10U);
    TestClient& other = world.log_in("c", "bob");
    world.flood(other, 1);
    EXPECT_EQ(other.has_packets(), per == RateScope::kUser);
  }
}

TEST(Rates, change_for_connected_clients_and_keep_the_buckets_of_unchanged_tables) {
  RatedWorld world({});
  TestClient& client = world.log_in("a");
  world.reload({{.messages = {1}}});
  world.flood(client, 5);
  world.reload({{.selector = {.user = "bob"}}, {.messages = {1}}});
  EXPECT_EQ(client.packets.size(), 1U);
  world.reload({});
  EXPECT_EQ(client.packets.size(), 5U);
}

TEST(Rates, refuse_connects_of_an_address_before_the_login) {
  RatedWorld world({.connects = {1}});
  int checked = 0;
  world.authenticate = [&](const access::Credentials&) {
    ++checked;
    return access::AuthenticationResult{.verdict = access::AuthenticationVerdict::kBadCredentials};
  };
  EXPECT_EQ(world.attempt("a", "ann", "[2001:db8::1]:1"), ReasonCode::kBadUserNameOrPassword);
  EXPECT_EQ(world.attempt("b", "bob", "[2001:db8::2]:2"), ReasonCode::kConnectionRateExceeded);
  EXPECT_EQ(world.attempt("c", "ann", "[2001:db8:0:1::1]:1"), ReasonCode::kBadUserNameOrPassword);
  EXPECT_EQ(checked, 2);
  world.advance(seconds(1));
  EXPECT_EQ(world.attempt("b", "bob", "[2001:db8::2]:2"), ReasonCode::kBadUserNameOrPassword);
}

TEST(Quotas, count_client_ids_so_that_a_client_can_take_itself_over) {
  RatedWorld world({.per = RateScope::kUser, .connections_max = 2});
  TestClient& first = world.log_in("a");
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(world.attempt("b"), ReasonCode::kSuccess);
  }
  EXPECT_EQ(world.attempt("c"), ReasonCode::kQuotaExceeded);
  EXPECT_EQ(world.attempt("d", "bob"), ReasonCode::kSuccess);
  first.drop();
  EXPECT_EQ(world.attempt("c"), ReasonCode::kSuccess);
  EXPECT_EQ(world.metric("godwit_rate_refusals_total", "connections"), 1);
}

TEST(Flapping, is_counted_within_the_window_and_banned_for_a_time) {
  RatedWorld world({}, {.connects_max = 2});
  for (int round = 0; round < 2; ++round) {
    world.advance(seconds(60));
    EXPECT_EQ(world.attempt("a"), ReasonCode::kSuccess);
    EXPECT_EQ(world.attempt("a"), ReasonCode::kSuccess);
  }
  EXPECT_EQ(world.attempt("a"), ReasonCode::kBanned);
  world.advance(seconds(299));
  EXPECT_EQ(world.attempt("a"), ReasonCode::kBanned);
  world.advance(seconds(1));
  EXPECT_EQ(world.attempt("a"), ReasonCode::kSuccess);
  EXPECT_EQ(world.metric("godwit_flapping_bans_total"), 1);
}

TEST(Flapping, of_another_user_does_not_ban_the_client_id) {
  RatedWorld world({}, {.connects_max = 1});
  world.log_in("a", "bob").drop();
  EXPECT_EQ(world.attempt("a", "bob"), ReasonCode::kBanned);
  EXPECT_EQ(world.attempt("a", "ann"), ReasonCode::kSuccess);
}

}  // namespace
}  // namespace godwit
