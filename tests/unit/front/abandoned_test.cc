// These sessions are abandoned: their owner cannot log in, or the expiry limit was lowered.

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "tests/unit/front/deployments.h"

namespace godwit {
namespace {

using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

struct RemovedUsers final : access::Logins {
  [[nodiscard]] bool can_log_in(const access::SessionOwner& owner) const override {
    return !names.contains(std::string(owner.user_name)) || owner.by_certificate == true;
  }
  std::set<std::string> names;
};

class Abandoned : public Deployed {
 protected:
  Abandoned() {
    // Only the old user may say that the device is gone.
    start({.policy = *access::Policy::parse("deny user new publish will\nallow everyone any #\n",
                                            "rules"),
           .logins = &removed_});
  }
  static ConnectSpec of_user(const std::string& name, ConnectSpec spec = persistent_v5()) {
    spec.user_name = name;
    return spec;
  }
  void leave_session_with_message(const std::string& owner) {
    TestClient& device = connect("device", of_user(owner));
    subscribe_to(device, "t/#");
    drop(device);
    publish(connect("publisher", ConnectSpec{}), "t/old");
  }
  ReasonCode answer_to_new_user() {
    return answer_to(open(), "device", of_user("new")).reason_code;
  }

  RemovedUsers removed_;
};

TEST_P(Abandoned, session_stays_while_its_owner_can_log_in) {
  leave_session_with_message("old");
  removed_.names = {"somebody else", ""};
  const mqtt::Connack refusal = answer_to(open(), "device", of_user("new"));
  EXPECT_EQ(refusal.reason_code, ReasonCode::kClientIdentifierNotValid);
  EXPECT_EQ(refusal.properties.text(mqtt::PropertyId::kReasonString),
            "another user has a session with this client id");
  EXPECT_EQ(texts_of(connect("device", of_user("old")).take_publishes()),
            std::vector<std::string>{"t/old"});
  EXPECT_EQ(metric("godwit_sessions_abandoned_total"), 0);
}

// The password check has used the users of an earlier moment.
TEST_P(Abandoned, a_user_who_is_removed_during_the_login_is_refused) {
  removed_.names = {"new"};
  EXPECT_EQ(answer_to_new_user(), ReasonCode::kBadUserNameOrPassword);
}

class AbandonedInCluster : public Abandoned {};

// A replica of an earlier version would keep the session and differ from the others permanently.
TEST_P(AbandonedInCluster, session_stays_while_a_node_has_an_earlier_version) {
  const auto meet = [&](bool knows_verdicts) {
    for (std::size_t place = 0; place < node_count(); ++place) {
      const std::size_t next = (place + 1) % node_count();
      const auto& other = node(next).shards().server().shards().identity();
      node(place).shards().server().members().connected(
          {shard_server::address_at(next), other.node, other.process.bytes, knows_verdicts});
    }
  };
  leave_session_with_message("old");
  removed_.names = {"old"};
  meet(false);
  EXPECT_EQ(answer_to_new_user(), ReasonCode::kClientIdentifierNotValid);
  meet(true);
  EXPECT_EQ(answer_to_new_user(), ReasonCode::kSuccess);
}

TEST_P(Abandoned, session_ends_and_the_new_user_inherits_nothing) {
  leave_session_with_message("old");
  removed_.names = {"old"};
  TestClient& device = open();
  const mqtt::Connack connack = answer_to(device, "device", of_user("new"));
  EXPECT_EQ(connack.reason_code, ReasonCode::kSuccess);
  EXPECT_FALSE(connack.session_present);
  publish(connect("publisher", ConnectSpec{}), "t/later");
  EXPECT_FALSE(device.has_packets());
  EXPECT_EQ(metric("godwit_sessions_abandoned_total"), 1);
  EXPECT_EQ(metric("godwit_queue_messages"), 0);

  removed_.names = {};
  EXPECT_EQ(answer_to(open(), "device", of_user("old")).reason_code,
            ReasonCode::kClientIdentifierNotValid);
}

TEST_P(Abandoned, anonymous_session_makes_way_for_a_clean_start) {
  leave_session_with_message("");
  removed_.names = {""};
  connect("device", of_user("new", ConnectSpec{}));
  EXPECT_EQ(metric("godwit_queue_messages"), 0);
}

TEST_P(Abandoned, connected_owner_is_taken_over_and_its_will_does_not_become_the_new_users) {
  TestClient& watcher = connect("watcher", ConnectSpec{});
  subscribe_to(watcher, "will");
  int count = 0;
  for (ConnectSpec spec : {ConnectSpec{}, persistent_v5()}) {
    for (const bool has_will : {false, true}) {
      const std::string id = "device" + std::to_string(++count);
      if (has_will) {
        spec.will = testkit::WillSpec{.qos = mqtt::Qos::kAtLeastOnce, .delay_seconds = 600};
      }
      removed_.names = {};
      TestClient& before = connect(id, of_user("old", spec));
      removed_.names = {"old"};
      connect(id, of_user("new"));
      EXPECT_EQ(before.expect<mqtt::Disconnect>().reason_code, ReasonCode::kSessionTakenOver) << id;
      EXPECT_TRUE(watcher.take_publishes().empty()) << id;
    }
  }
  EXPECT_EQ(metric("godwit_sessions_abandoned_total"), count);
  EXPECT_EQ(metric("godwit_authorization_denied_total"), 2);
}

TEST_P(Abandoned, session_remembers_that_its_owner_has_a_certificate) {
  TestClient& device = open("old");
  EXPECT_EQ(answer_to(device, "device", of_user("old")).reason_code, ReasonCode::kSuccess);
  drop(device);
  drop(connect("device", of_user("old")));  // This time the device logs in by password.
  removed_.names = {"old"};
  EXPECT_EQ(answer_to_new_user(), ReasonCode::kClientIdentifierNotValid);
}

TEST_P(Abandoned, session_stays_ended_when_the_log_is_read_under_other_users) {
  leave_session_with_message("old");
  removed_.names = {"old"};
  EXPECT_EQ(answer_to_new_user(), ReasonCode::kSuccess);
  removed_.names = {};
  restart();
  TestClient& device = open();
  EXPECT_TRUE(answer_to(device, "device", of_user("new")).session_present);
  EXPECT_FALSE(device.has_packets());
}

TEST_P(Abandoned, lower_expiry_limit_counts_from_when_the_client_left) {
  const auto is_present = [&](std::string_view id) {
    return answer_to(open(), id, persistent_v5()).session_present;
  };
  drop(connect("for ever", persistent_v5(UINT32_MAX)));
  drop(connect("for an hour", persistent_v5(3600)));
  pass(std::chrono::seconds(12));
  drop(connect("just left", persistent_v5(UINT32_MAX)));
  drop(connect("left too", persistent_v5(UINT32_MAX)));
  // Three nodes need 15 seconds to restart, and a single node needs no time.
  restart({.session_expiry_seconds_max = GetParam() == Deployment::kCluster ? 25U : 10U});
  pass();
  EXPECT_FALSE(is_present("for ever"));
  EXPECT_FALSE(is_present("for an hour"));
  EXPECT_TRUE(is_present("just left"));
  pass(std::chrono::seconds(10));
  EXPECT_FALSE(is_present("left too"));
}

INSTANTIATE_TEST_SUITE_P(Everywhere, Abandoned,
                         testing::Values(Deployment::kStore, Deployment::kCluster),
                         name_of_deployment);
INSTANTIATE_TEST_SUITE_P(Only, AbandonedInCluster, testing::Values(Deployment::kCluster),
                         name_of_deployment);

}  // namespace
}  // namespace godwit
