// On a single node, members of a shared group may not see its messages or have no room for them.
// These messages go to other members or wait (P-11).
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/unit/front/shared_fixture.h"

namespace godwit {
namespace {

using mqtt::Qos;
using testkit::ConnectSpec;
using testkit::FrontWorld;
using testkit::make_publish;
using testkit::numbers;
using testkit::persistent_v5;
using testkit::subscribe;
using testkit::TestClient;
using testkit::Texts;
using testkit::WorldOptions;

class SharedRights : public testkit::SharedFixture {
 protected:
  static void set_rules(FrontWorld& world, std::string_view rules) {
    world.set_policy(**access::Policy::parse(std::string(rules) + "allow everyone any #\n", "r"));
    world.settle();
  }
  TestClient& join(FrontWorld& world, std::string_view name,
                   const ConnectSpec& spec = persistent_v5()) {
    TestClient& member = connect(world, name, spec);
    subscribe(member, "$share/g/a/#", {.qos = Qos::kExactlyOnce});
    return member;
  }
  static Texts sorted(Texts texts) {
    std::ranges::sort(texts, {}, [](const std::string& text) { return std::stoi(text); });
    return texts;
  }
};

INSTANTIATE_TEST_SUITE_P(Threads, SharedRights, testing::Values(1, 2, 3));

TEST_P(SharedRights, that_one_member_has_lost_leave_all_to_the_other) {
  for (const ConnectSpec& spec : {persistent_v5(), ConnectSpec{}}) {
    FrontWorld world(options());
    publisher_ = nullptr;
    TestClient& alice = join(world, "alice", spec);
    TestClient& bob = join(world, "bob", spec);
    for (const char* rules :
         {"deny client bob subscribe a/#\n", "deny client bob subscribe a/x\n"}) {
      set_rules(world, rules);
      publish(world, "a/x", 0, 10);
      publish(world, "a/x", 10, 20, Qos::kExactlyOnce);
      EXPECT_EQ(sorted(consume(alice)), numbers(0, 20)) << rules;
      publish(world, "a/x", 20, 30, Qos::kAtMostOnce);
      EXPECT_EQ(consume(alice), numbers(20, 30)) << rules;
      EXPECT_FALSE(bob.has_packets());
    }
    set_rules(world, "");
    publish(world, "a/x", 30, 40);
    EXPECT_EQ(consume(bob).size(), 5U);
  }
}

// The absent member may see the messages.
TEST_P(SharedRights, of_those_who_are_there_do_not_cost_an_absent_member_its_messages) {
  FrontWorld world(options());
  TestClient& alice = join(world, "alice");
  TestClient& bob = join(world, "bob");
  alice.drop();
  set_rules(world, "deny client bob subscribe a/secret\n");
  // These are more messages than the group's home holds at a time.
  constexpr int kMany = 1'500;
  publish(world, "a/secret", 0, kMany);
  publish(world, "a/secret", kMany, kMany + 10, Qos::kExactlyOnce);
  publish(world, "a/open", kMany + 10, kMany + 20);
  EXPECT_EQ(consume(bob), numbers(kMany + 10, kMany + 20)) << "and nothing waits behind them";
  EXPECT_EQ(world.metric("godwit_queue_messages"), kMany + 10);
  EXPECT_EQ(sorted(consume(connect(world, "alice", persistent_v5()))), numbers(0, kMany + 10));
  EXPECT_FALSE(bob.has_packets());
  EXPECT_EQ(world.metric("godwit_queue_messages"), 0);
  EXPECT_EQ(world.metric("godwit_messages_dropped_total", "refused_by_share"), 0);
}

TEST_P(SharedRights, that_nobody_has_let_messages_wait) {
  for (const ConnectSpec& spec : {persistent_v5(), ConnectSpec{}}) {
    for (const char* rules :
         {"deny client bob subscribe a/#\n", "deny client bob subscribe a/x\n"}) {
      FrontWorld world(options());
      publisher_ = nullptr;
      TestClient& bob = join(world, "bob", spec);
      set_rules(world, rules);
      publish(world, "a/x", 0, 10);
      publish(world, "a/x", 10, 20, Qos::kExactlyOnce);
      EXPECT_FALSE(bob.has_packets());
      set_rules(world, "deny client bob subscribe a/y\n");
      EXPECT_EQ(sorted(consume(bob)), numbers(0, 20)) << rules;
    }
  }
}

// The rights of each member are checked once, though only one member has room.
TEST_P(SharedRights, are_asked_of_members_without_room_too) {
  FrontWorld world(options());
  ConnectSpec narrow;
  narrow.receive_maximum = 1;
  TestClient& alice = join(world, "alice", narrow);
  TestClient& bob = join(world, "bob", ConnectSpec{});
  set_rules(world, "deny client bob subscribe a/secret\n");
  publish(world, "a/secret", 0, 10);
  EXPECT_FALSE(bob.has_packets());
  EXPECT_EQ(consume(alice), numbers(0, 10));
}

// The client may already have the messages sent at QoS 2. The rest go to other members.
TEST_P(SharedRights, lost_while_a_member_is_away_leave_what_it_has_to_others) {
  FrontWorld world(options());
  TestClient& bob = join(world, "bob");
  publish(world, "a/x", 0, 3);
  publish(world, "a/x", 3, 6, Qos::kExactlyOnce);
  EXPECT_EQ(bob.take_publishes().size(), 6U);
  bob.drop();
  TestClient& alice = join(world, "alice");
  set_rules(world, "deny client bob subscribe a/#\n");
  TestClient& back = connect(world, "bob", persistent_v5());
  EXPECT_EQ(consume(alice), numbers(0, 3));
  EXPECT_EQ(consume(back), Texts{});
}

// The messages that fill the member's queue belong to no group.
TEST_P(SharedRights, are_of_no_use_to_a_member_whose_queue_is_full) {
  for (const ConnectSpec& kind : {persistent_v5(), ConnectSpec{}}) {
    WorldOptions bounded = options();
    bounded.limits.queue_messages_max = 20;
    FrontWorld world(bounded);
    publisher_ = nullptr;
    ConnectSpec narrow = kind;
    narrow.receive_maximum = 10;
    TestClient& slow = join(world, "slow", narrow);
    subscribe(slow, "b", {.qos = Qos::kAtLeastOnce});
    TestClient& free = join(world, "free", kind);
    Texts seen;
    for (int i = 0; i < 100; ++i) {
      publish(world, "b", 1'000 + i, 1'001 + i);
      publish(world, "a/x", i, i + 1);
      for (const std::string& text : consume(free)) {
        seen.push_back(text);
      }
    }
    for (const std::string& text : consume(slow)) {
      if (std::stoi(text) < 1'000) {
        seen.push_back(text);
      }
    }
    for (const std::string& text : consume(free)) {
      seen.push_back(text);
    }
    EXPECT_EQ(sorted(seen), numbers(0, 100));
    world.advance(std::chrono::milliseconds(500));  // The last hint has left the member out.
    publish(world, "a/x", 100, 110);
    EXPECT_EQ(consume(slow).size(), 5U) << "it has room again";
  }
}

}  // namespace
}  // namespace godwit
