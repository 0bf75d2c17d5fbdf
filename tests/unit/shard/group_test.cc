// A shared group's message for persistent members is in exactly one place at any time (P-11).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::Close;
using records::GroupAssign;
using records::LaneSequence;
using records::Owned;
using records::PublishBatch;
using records::Subscribe;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr ShardId kOther{9};
constexpr records::GroupId kGroup{0x0102030405060708};

class GroupTest : public testing::Test {
 protected:
  GroupTest() {
    kit_.attach();
    other_.attach();
    group_ = kit_.open(records::client_id_of(kGroup), {.receive_maximum = 2});
  }

  static Owned member(ShardKit& kit, const std::string& client,
                      const records::SubscriptionRecord& options) {
    const Owned by = kit.open(client);
    kit.apply(Subscribe{by, {{"$share/g/t", options}}});
    return by;
  }
  // Publishes like a front that knows the group.
  std::vector<std::string> publish(const std::vector<Said>& all) {
    return kit_.publish_records(records_for(kGroup, all), all.size());
  }
  std::vector<std::string> assign(std::uint16_t id, const std::string& client, ShardId shard) {
    return kit_.apply(GroupAssign{group_, mqtt::PacketId(id), shard, client, "$share/g/t"});
  }
  // sent() returns the first message for `other_`. arrive() applies it there and returns the
  // effects.
  std::string sent() { return kit_.shard().outboxes().find(kOther, LaneSequence(1))->message; }
  std::vector<std::string> arrive(std::string record) {
    return other_.apply(PublishBatch{records::lane_of(kShard), LaneSequence(1), std::move(record)});
  }
  // Applies the first message that `other_` has sent back.
  std::vector<std::string> come_back() {
    return kit_.apply(
        PublishBatch{records::lane_of(kOther), LaneSequence(1),
                     other_.shard().outboxes().find(kShard, LaneSequence(1))->message});
  }

  ShardKit kit_;
  ShardKit other_{0, kOther};
  Owned group_;
};

TEST_F(GroupTest, gets_what_names_it_beside_those_who_subscribe) {
  const Owned by = kit_.open("a");
  kit_.apply(Subscribe{by, {{"t", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  EXPECT_THAT(publish({{"t", "1", mqtt::Qos::kExactlyOnce}}),
              ElementsAre("deliver 2 id 1 t:1 q1", "deliver 1 id 1 t:1 q2"));
  EXPECT_THAT(kit_.publish({{"t", "2"}}), ElementsAre("deliver 2 id 2 t:2 q1"));
}

TEST_F(GroupTest, goes_to_a_member_of_the_same_shard_as_that_has_subscribed) {
  member(kit_, "a", {.qos = mqtt::Qos::kAtLeastOnce, .retain_as_published = true, .identifier = 7});
  publish({{"t", "1", mqtt::Qos::kExactlyOnce, true}, {"t", "2"}, {"t", "3"}});
  // The group's window has room for the next.
  EXPECT_THAT(assign(1, "a", kShard),
              ElementsAre("deliver 1 id 3 t:3 q1", "deliver 2 id 1 t:1 q1 retain #7"));
  EXPECT_THAT(assign(1, "a", kShard), IsEmpty());
}

TEST_F(GroupTest, goes_by_lane_to_another_shard_and_is_gone_here) {
  member(other_, "far", {.qos = mqtt::Qos::kAtLeastOnce});
  publish({{"t", "1"}});
  EXPECT_THAT(assign(1, "far", kOther), ElementsAre("to shard 9 at 1"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(assign(1, "far", kOther), IsEmpty());
  EXPECT_EQ(kit_.rows(storage::Table::kQueue), 0);
  EXPECT_THAT(arrive(sent()), ElementsAre("taken 1", "deliver 1 id 1 t:1 q1"));
  EXPECT_THAT(arrive(sent()), ElementsAre("taken 1"));
}

TEST_F(GroupTest, is_settled_at_any_qos) {
  publish({{"t", "1", mqtt::Qos::kExactlyOnce}, {"t", "2"}});
  kit_.apply(records::Acks{group_,
                           {{records::AckKind::kSettled, mqtt::PacketId(1)},
                            {records::AckKind::kSettled, mqtt::PacketId(2)}}});
  kit_.flush();
  EXPECT_EQ(kit_.rows(storage::Table::kQueue), 0);
  EXPECT_EQ(kit_.rows(storage::Table::kMessage), 0);
}

TEST_F(GroupTest, is_not_assigned_by_a_former_owner) {
  publish({{"t", "1"}});
  const Owned former = group_;
  kit_.apply(Close{.by = group_});
  group_ = kit_.open(records::client_id_of(kGroup));
  EXPECT_THAT(kit_.apply(GroupAssign{former, mqtt::PacketId(1), kOther, "far", "$share/g/t"}),
              IsEmpty());
}

TEST_F(GroupTest, comes_back_if_the_member_or_its_subscription_is_gone) {
  publish({{"t", "1"}});
  EXPECT_THAT(assign(1, "nobody", kShard), ElementsAre("deliver 1 id 2 t:1 q1"));
  const Owned by = member(kit_, "a", {.qos = mqtt::Qos::kAtLeastOnce});
  kit_.apply(records::Unsubscribe{by, {"$share/g/t"}});
  EXPECT_THAT(assign(2, "a", kShard), ElementsAre("deliver 1 id 3 t:1 q1"));
  // A message that is sent at QoS 0 does not go through a log.
  member(kit_, "b", {.qos = mqtt::Qos::kAtMostOnce});
  EXPECT_THAT(assign(3, "b", kShard), ElementsAre("deliver 1 id 4 t:1 q1"));
  // An absent member gets no new messages.
  kit_.apply(Close{.by = member(kit_, "c", {.qos = mqtt::Qos::kAtLeastOnce})});
  EXPECT_THAT(assign(4, "c", kShard), ElementsAre("deliver 1 id 5 t:1 q1"));
}

TEST_F(GroupTest, comes_back_by_the_lane_to_the_shard_of_the_group) {
  publish({{"t", "1", mqtt::Qos::kExactlyOnce, true}});
  assign(1, "far", kOther);
  EXPECT_THAT(arrive(sent()), ElementsAre("to shard 3 at 1", "taken 1"));
  EXPECT_THAT(come_back(), ElementsAre("taken 1", "deliver 1 id 2 t:1 q2 retain"));
  // The message is unchanged and can go to another member.
  member(kit_, "a", {.qos = mqtt::Qos::kExactlyOnce});
  EXPECT_THAT(assign(2, "a", kShard), ElementsAre("deliver 2 id 1 t:1 q2"));
}

TEST_F(GroupTest, ends_with_its_group) {
  publish({{"t", "1"}});
  assign(1, "far", kOther);
  kit_.apply(Close{.by = group_, .expiry_interval_seconds = 0});
  arrive(sent());
  EXPECT_THAT(come_back(), ElementsAre("taken 1", "dropped 1 session ended"));
}

// MQTT-4.8.2-5: the client may already have a message that was in flight at QoS 2.
TEST_F(GroupTest, comes_back_when_the_session_of_its_member_ends) {
  const Owned by = member(kit_, "a", {.qos = mqtt::Qos::kExactlyOnce});
  publish({{"t", "1"}, {"t", "2", mqtt::Qos::kExactlyOnce}});
  assign(1, "a", kShard);
  assign(2, "a", kShard);
  kit_.apply(Close{.by = by});
  kit_.flush();
  kit_.restart();
  const auto words = kit_.apply(kit_.open_command("a", {.clean_start = true}));
  EXPECT_THAT(words, Contains("deliver 1 id 3 t:1 q1"));
  EXPECT_THAT(words, Not(Contains(HasSubstr("t:2"))));
}

// P-11: a message also comes back if its member unsubscribes before the row is in the window.
TEST_F(GroupTest, comes_back_from_the_queue_of_a_member_that_has_left) {
  const Owned by = kit_.open("a", {.receive_maximum = 1});
  kit_.apply(Subscribe{by, {{"$share/g/t", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  publish({{"t", "1"}, {"t", "2"}});
  assign(1, "a", kShard);
  assign(2, "a", kShard);  // This message waits behind the first.
  kit_.apply(records::Unsubscribe{by, {"$share/g/t"}});
  EXPECT_THAT(kit_.apply(records::Acks{by, {{records::AckKind::kPuback, mqtt::PacketId(1)}}}),
              ElementsAre("deliver 1 id 3 t:2 q1"));
}

TEST_F(GroupTest, tells_when_a_member_has_room_though_it_got_nothing) {
  const Owned by = kit_.open("a", {.receive_maximum = 1});
  kit_.apply(Subscribe{by, {{"$share/g/t", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  publish({{"t", "1"}, {.topic = "t", .payload = "2", .lifetime = std::chrono::milliseconds(5)}});
  assign(1, "a", kShard);
  assign(2, "a", kShard);
  kit_.pass(std::chrono::seconds(1));
  EXPECT_THAT(kit_.apply(records::Acks{by, {{records::AckKind::kPuback, mqtt::PacketId(1)}}}),
              ElementsAre("freed 2 $share/g/t", "dropped 1 expired"));
}

// On a single node, a member's queue is full, no matter of which messages.
TEST_F(GroupTest, comes_back_if_the_member_has_no_room) {
  const Owned by = kit_.open("a", {.receive_maximum = 1, .queue_messages_max = 1});
  kit_.apply(Subscribe{
      by,
      {{"$share/g/t", {.qos = mqtt::Qos::kAtLeastOnce}}, {"x", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  kit_.publish({{"x", "1"}, {"x", "2"}});
  publish({{"t", "1"}});
  EXPECT_THAT(assign(1, "a", kShard),
              ElementsAre("freed 2 $share/g/t", "freed 2 ", "deliver 1 id 2 t:1 q1"));
  kit_.flush();
  kit_.restart();
  const auto acknowledge = [&](std::uint16_t id) {
    return kit_.apply(records::Acks{by, {{records::AckKind::kPuback, mqtt::PacketId(id)}}});
  };
  EXPECT_THAT(acknowledge(1), ElementsAre("freed 2 ", "deliver 2 id 2 x:2 q1"));
  EXPECT_THAT(assign(2, "a", kShard), IsEmpty());
  EXPECT_THAT(acknowledge(2), ElementsAre("deliver 2 id 3 t:1 q1"));
}

// No connected member may see the message. It does not block other messages, and is offered once
// more on request.
TEST_F(GroupTest, keeps_aside_what_is_for_nobody_yet) {
  const auto say = [&](records::AckKind kind, std::uint16_t id) {
    return kit_.apply(records::Acks{group_, {{kind, mqtt::PacketId(id)}}});
  };
  EXPECT_THAT(publish({{"t", "1"}, {"t", "2", mqtt::Qos::kExactlyOnce}, {"t", "3"}}),
              ElementsAre("deliver 1 id 1 t:1 q1", "deliver 1 id 2 t:2 q2"));
  EXPECT_THAT(say(records::AckKind::kSetAside, 1), ElementsAre("deliver 1 id 3 t:3 q1"));
  EXPECT_THAT(say(records::AckKind::kSetAside, 2), IsEmpty());
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(say(records::AckKind::kAskAgain, 1), ElementsAre("deliver 1 id 4 t:1 q1"));
  EXPECT_THAT(say(records::AckKind::kSetAside, 4), ElementsAre("deliver 1 id 5 t:2 q2"));
  EXPECT_THAT(say(records::AckKind::kSettled, 5), IsEmpty());
  kit_.apply(Close{.by = group_});
  // Other members are connected by now.
  EXPECT_THAT(kit_.apply(kit_.open_command(records::client_id_of(kGroup), {.receive_maximum = 2})),
              Contains("deliver 1 id 6 t:1 q1"));
  EXPECT_EQ(kit_.shard().sessions().size(), 0U) << "no client has such a session";
}

TEST_F(GroupTest, ends_with_what_it_keeps_aside) {
  publish({{"t", "1"}});
  kit_.apply(records::Acks{group_, {{records::AckKind::kSetAside, mqtt::PacketId(1)}}});
  kit_.flush();
  kit_.restart();
  kit_.apply(Close{.by = group_, .expiry_interval_seconds = 0});
  kit_.flush();
  EXPECT_EQ(kit_.rows(storage::Table::kQueue), 0);
  EXPECT_EQ(kit_.rows(storage::Table::kMessage), 0);
  EXPECT_EQ(kit_.rows(storage::Table::kSession), 0);
}

TEST_F(GroupTest, expires_while_it_moves) {
  publish({{.topic = "t", .payload = "1", .lifetime = std::chrono::seconds(5)}});
  assign(1, "far", kOther);
  EXPECT_THAT(arrive(records::aged(sent(), std::chrono::seconds(6))),
              ElementsAre("taken 1", "dropped 1 expired"));
}

// The group's front counts a message against the member as soon as it is assigned.
TEST_F(GroupTest, frees_a_member_of_what_expired_before_it_was_assigned) {
  member(kit_, "a", {.qos = mqtt::Qos::kAtLeastOnce});
  publish({{.topic = "t", .payload = "1", .lifetime = std::chrono::milliseconds(5)}});
  kit_.pass(std::chrono::seconds(1));
  EXPECT_THAT(assign(1, "a", kShard), Contains("freed 2 $share/g/t"));
}

}  // namespace
}  // namespace godwit::shard
