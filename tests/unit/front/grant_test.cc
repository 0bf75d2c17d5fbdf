// The grant of a login lives with the session, and decides wherever rights are judged.
#include <gtest/gtest.h>

#include "broker/front/connections/steering/directory.h"
#include "broker/front/connections/steering/steering.h"
#include "tests/unit/front/grant_fixture.h"

namespace godwit {
namespace {

using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::TestClient;

class Granted : public WithGrants {
 protected:
  struct Users final : access::Logins {
    [[nodiscard]] bool can_log_in(const access::SessionOwner& owner) const override {
      return owner.has_grant || owner.user_name != "ann" || has_ann;
    }
    bool has_ann = false;
  };
  static ConnectSpec by_password(const std::string& name) {
    ConnectSpec spec = testkit::persistent_v5();
    spec.user_name = name;
    return spec;
  }
  static ConnectSpec with_will(const std::string& token) {
    return with_token(token, {.will = testkit::WillSpec{.topic = "d/will", .payload = token}});
  }
  // Only a grant allows anything to "ann".
  void begin_strictly() {
    begin({.policy = *access::Policy::parse("allow anonymous any #", "rules"), .logins = &users_});
  }

  Users users_;
};

TEST_P(Granted, queue_is_guarded_without_a_rules_file_and_after_a_restart) {
  begin();
  drop(subscriber("c", with_token("d/a/#")));
  publish_all({"d/a/1", "d/b/1"});
  restart();
  accept_tokens();
  publish_all({"d/a/2", "d/b/2"});
  EXPECT_EQ(got(connect("c", with_token("#"))), (Topics{"d/a/1", "d/a/2"}));
}

TEST_P(Granted, queue_takes_what_only_the_grant_allows) {
  begin_strictly();
  drop(subscriber("c", with_token("d/a")));
  publish_all({"d/a", "d/b"});
  EXPECT_EQ(got(connect("c", with_token("#"))), Topics{"d/a"});
}

TEST_P(Granted, queue_keeps_what_a_missing_rule_may_allow) {
  begin();
  drop(subscriber("c", with_token("!d/denied d/a")));
  for (std::size_t place = 0; place < node_count(); ++place) {
    node(place).shards().server().use(nullptr, true);
  }
  publish_all({"d/unlisted", "d/denied"});
  EXPECT_EQ(got(connect("c", with_token("#"))), Topics{"d/unlisted"});
}

TEST_P(Granted, next_login_decides_on_messages_in_flight_and_in_the_queue) {
  begin();
  TestClient& client = subscriber("c", with_token("#"));
  publish_all({"d/a/1", "d/b/1"});
  drop(client);
  publish_all({"d/a/2", "d/b/2"});
  EXPECT_EQ(got(connect("c", with_token("d/b/#"))), (Topics{"d/b/1", "d/b/2"}));
}

TEST_P(Granted, resumed_session_takes_the_empty_grant_too) {
  begin();
  drop(subscriber("other", with_token("d/a")));
  drop(subscriber("c", with_token("d/a")));
  publish_all({"d/before"});
  drop(connect("c", by_password("ann")));
  publish_all({"d/after"});
  EXPECT_EQ(got(connect("c", by_password("ann"))), Topics{"d/after"});
}

TEST_P(Granted, owner_is_never_gone) {
  begin({.logins = &users_});
  drop(connect("absent", with_token("#")));
  connect("clean", with_token("#", {}));
  for (const char* id : {"absent", "clean"}) {
    EXPECT_EQ(answer_to(open(), id, by_password("bob")).reason_code,
              ReasonCode::kClientIdentifierNotValid);
  }
}

TEST_P(Granted, subject_does_not_inherit_the_session_of_a_user_with_a_password) {
  users_.has_ann = true;
  begin({.logins = &users_});
  drop(subscriber("c", by_password("ann")));
  publish_all({"d/private"});
  EXPECT_EQ(answer_to(open(), "c", with_token("#")).reason_code,
            ReasonCode::kClientIdentifierNotValid);
  users_.has_ann = false;
  EXPECT_EQ(got(connect("c", with_token("#"))), Topics{});
  EXPECT_EQ(metric("godwit_sessions_abandoned_total"), 1);
}

TEST_P(Granted, subject_is_expelled_by_a_ban_and_not_by_the_removal_of_a_namesake) {
  begin();
  const auto ann = std::make_shared<access::Bans>();
  ann->add(access::BanKind::kUser, "ann", kNever);
  answer_to(node(0).open(), "c", with_token("#"));
  front::Turn turn{node(0).now()};
  node(0).front(0).steering(turn).expel(*ann, "the user is removed");
  EXPECT_NE(node(0).front(0).directory(turn).find("c"), nullptr);
  node(0).front(0).steering(turn).set_bans(ann);
  EXPECT_EQ(node(0).front(0).directory(turn).find("c"), nullptr);
}

TEST_P(Granted, will_is_judged_under_the_last_grant_of_its_own_connection) {
  begin_strictly();
  TestClient& watcher = subscriber("watcher", {});
  connect("taken", with_will("d/will"));
  connect("taken", with_token("other"));
  TestClient& narrowed = connect("narrowed", with_will("#"));
  renew(narrowed, "other");
  drop(narrowed);
  EXPECT_EQ(got(watcher), Topics{"d/will"});
}

TEST_P(Granted, renewal_changes_live_deliveries_and_groups) {
  begin();
  for (const ConnectSpec& spec : {ConnectSpec{}, testkit::persistent_v5()}) {
    TestClient& client = subscriber("c", with_token("#", spec));
    subscribe_to(client, "$share/g/s");
    renew(client, "d/a");
    publish_all({"d/a", "d/b", "s"});
    send(connect("publisher", {}), testkit::make_publish("d/b", "0", mqtt::Qos::kAtMostOnce, 0));
    EXPECT_EQ(got(client), Topics{"d/a"});
    drop(client);
  }
}

TEST_P(Granted, renewal_is_stored_when_the_client_hears_of_its_success) {
  begin();
  TestClient& client = subscriber("c", with_token("d/a"));
  push_renewal(client, "d/b");
  // The nodes of a cluster hear nothing of each other here, so nothing can be committed.
  for (std::size_t place = 0; place < node_count(); ++place) {
    while (!client.has_packets() && node(place).step()) {
    }
  }
  if (node_count() > 1) {
    EXPECT_TRUE(client.was_heard());
    EXPECT_FALSE(client.has_packets());
    pass();
  }
  client.expect<mqtt::Auth>();
  restart();
  accept_tokens();
  publish_all({"d/a", "d/b"});
  EXPECT_EQ(got(connect("c", with_token("#"))), Topics{"d/b"});
}

TEST_P(Granted, renewal_of_a_registered_client_reaches_its_later_session) {
  begin();
  TestClient& client = connect("c", with_token("other", {.receive_maximum = 1}));
  renew(client, "#");
  subscribe_to(client, "d/#");
  publish_all({"d/1", "d/2"});
  send(client,
       testkit::make_ack(mqtt::PacketType::kPuback, client.expect<mqtt::Publish>().packet_id));
  EXPECT_EQ(got(client), Topics{"d/2"});
}

TEST_P(Granted, login_is_refused_below_feature_level_3) {
  start({}, membership::kFirstLevel);
  accept_tokens();
  EXPECT_EQ(answer_to(open(), "c", with_token("#")).reason_code, ReasonCode::kServerUnavailable);
}

INSTANTIATE_TEST_SUITE_P(Everywhere, Granted,
                         testing::Values(Deployment::kStore, Deployment::kCluster),
                         name_of_deployment);

}  // namespace
}  // namespace godwit
