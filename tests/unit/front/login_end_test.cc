// A connection ends with its login, unless AUTH renews it.
#include <gtest/gtest.h>

#include "broker/front/connections/auth_flow.h"
#include "broker/front/connections/steering/directory.h"
#include "tests/unit/front/grant_fixture.h"

namespace godwit {
namespace {

using mqtt::ReasonCode;
using testkit::TestClient;

class EndOfLogin : public WithGrants {
 protected:
  EndOfLogin() {
    lifetime_ = std::chrono::seconds(30);
    begin();
  }
  void expect_end_after(TestClient& client, Duration time) {
    pass(time - std::chrono::seconds(1));
    EXPECT_TRUE(client.open());
    pass(std::chrono::milliseconds(1'100));
    EXPECT_EQ(client.find<mqtt::Disconnect>().reason_code, ReasonCode::kMaximumConnectTime);
    EXPECT_FALSE(client.open());
  }
};

TEST_P(EndOfLogin, comes_with_any_keep_alive_and_publishes_the_will) {
  TestClient& watcher = subscriber("watcher", {});
  for (const std::uint16_t keep_alive : {std::uint16_t{0}, std::uint16_t{600}}) {
    const testkit::ConnectSpec spec{.keep_alive_seconds = keep_alive,
                                    .will = testkit::WillSpec{.topic = "d/will"}};
    expect_end_after(connect("c", with_token("#", spec)), lifetime_);
    EXPECT_EQ(got(watcher), Topics{"gone"});
  }
  EXPECT_EQ(metric("godwit_logins_expired_total"), 2);
}

TEST_P(EndOfLogin, may_be_far_away) {
  lifetime_ = std::chrono::hours(2);
  expect_end_after(connect("c", with_token("#")), lifetime_);
}

TEST_P(EndOfLogin, leaves_the_keep_alive_in_force) {
  TestClient& client = connect("c", with_token("#", {.keep_alive_seconds = 10}));
  pass(std::chrono::seconds(16));
  EXPECT_EQ(client.expect<mqtt::Disconnect>().reason_code, ReasonCode::kKeepAliveTimeout);
}

TEST_P(EndOfLogin, follows_a_connection_to_another_thread) {
  node(0).connect("c", with_token("#", {}), 0);
  TestClient& second = node(0).connect("c", with_token("#", {}), 1);
  ASSERT_EQ(second.thread(), 0U);
  expect_end_after(second, lifetime_);
}

TEST_P(EndOfLogin, before_the_session_is_open_lets_no_message_out) {
  drop(subscriber("c", with_token("#")));
  publish_all({"d/1"});
  lifetime_ = {};
  TestClient& late = connect("c", with_token("#"));
  EXPECT_EQ(late.expect<mqtt::Disconnect>().reason_code, ReasonCode::kMaximumConnectTime);
  lifetime_ = std::chrono::seconds(30);
  EXPECT_EQ(got(connect("c", with_token("#"))), Topics{"d/1"});
}

TEST_P(EndOfLogin, moves_either_way_with_a_renewal) {
  for (const int count : {100, 3}) {
    TestClient& client = connect("c", with_token("#"));
    lifetime_ = std::chrono::seconds(count);
    renew(client, "#");
    expect_end_after(client, lifetime_);
  }
  EXPECT_EQ(metric("godwit_logins_renewed_total"), 2);
}

TEST_P(EndOfLogin, does_not_wait_for_the_answer_to_a_renewal) {
  TestClient& client = connect("c", with_token("#"));
  node(0).hold_authentications = true;
  push_renewal(client, "#");
  expect_end_after(client, lifetime_);
  node(0).answer_authentications();
  EXPECT_EQ(metric("godwit_logins_renewed_total"), 0);
}

TEST_P(EndOfLogin, cannot_be_renewed_at_any_rate) {
  TestClient& client = connect("c", with_token("#"));
  const auto renew_at_once = [&] {
    push_renewal(client, "#");
    node(0).settle();
  };
  for (int count = 0; count < front::kRenewalsAtOnceMax; ++count) {
    renew_at_once();
    client.expect<mqtt::Auth>();
  }
  pass(front::kRenewalInterval);
  renew_at_once();
  client.expect<mqtt::Auth>();
  renew_at_once();
  EXPECT_EQ(client.expect<mqtt::Disconnect>().reason_code, ReasonCode::kQuotaExceeded);
}

INSTANTIATE_TEST_SUITE_P(Alone, EndOfLogin, testing::Values(Deployment::kStore),
                         name_of_deployment);

class EndOfLoginInCluster : public EndOfLogin {};

TEST_P(EndOfLoginInCluster, comes_while_the_input_is_held_back) {
  lifetime_ = std::chrono::milliseconds(400);
  TestClient& client = node(0).open();
  answer_to(client, "c", with_token("#", {}));
  Bytes raw;
  client.send(testkit::make_subscribe(raw, "d", {}));
  ASSERT_FALSE(client.was_heard());  // The packet waits for a session, and only this node runs.
  node(0).advance(lifetime_);
  EXPECT_EQ(client.expect<mqtt::Disconnect>().reason_code, ReasonCode::kMaximumConnectTime);
}

INSTANTIATE_TEST_SUITE_P(Three, EndOfLoginInCluster, testing::Values(Deployment::kCluster),
                         name_of_deployment);

TEST(CauseOfRefusal, reaches_the_operator_and_not_the_client) {
  testkit::FrontWorld world;
  world.authenticate = [](const auto&) { return access::AuthenticationResult{.cause = "revoked"}; };
  TestClient& client = world.open();
  client.send_connect("c", {});
  EXPECT_FALSE(client.expect<mqtt::Connack>().properties.text(mqtt::PropertyId::kReasonString));
  front::Turn turn{world.now()};
  EXPECT_EQ(world.front(0).directory(turn).last_refusal("c").value().detail, "revoked");
}

}  // namespace
}  // namespace godwit
