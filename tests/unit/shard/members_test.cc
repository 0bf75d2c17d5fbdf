// In a cluster, the shard of a shared group knows its members in all shards (P-11).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::Ack;
using records::AckKind;
using records::Close;
using records::LaneSequence;
using records::Owned;
using records::Subscribe;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;
using testing::UnorderedElementsAre;

constexpr ShardId kMembersShard{9};
// With sixteen shards, it is in kShard.
constexpr records::GroupId kClusterGroup{0x0102030405060703};
constexpr std::string_view kFilter = "$share/g/t";

// The fixture has the group's shard and another shard. Messages between them arrive at once.
class MembersTest : public testing::Test {
 protected:
  MembersTest() {
    group_.attach();
    other_.attach();
  }

  Owned join(ShardKit& at, const std::string& client, std::uint16_t window = 10,
             mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin) {
    const Owned by = at.open(client, {.receive_maximum = window});
    subscribe(at, by, kFilter, strategy);
    return by;
  }
  void subscribe(ShardKit& at, const Owned& by, std::string_view filter,
                 mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin) {
    records::SubscriptionRecord options{.qos = mqtt::Qos::kExactlyOnce};
    if (filter == kFilter) {
      options.group = records::GroupPlace{kClusterGroup, kShard, strategy};
    }
    hear(at.apply(Subscribe{by, {{std::string(filter), options}}}));
    carry_all();
  }
  std::vector<std::string> publish(const std::vector<Said>& all) {
    say_in_lane(records_for(kClusterGroup, all), all.size());
    return heard();
  }
  // Sends a message to the member "far" as a process does that has a hint.
  std::vector<std::string> send_straight(const Said& said) {
    const std::string plain = record(said);
    BigEndianReader reader(as_bytes(plain));
    records::MessageRecord message = records::take_record(reader).value();
    message.target = records::Target{"far", kFilter, kClusterGroup, kShard};
    hear(other_.apply(records::PublishBatch{ShardKit::lane(), LaneSequence(++sent_straight_),
                                            std::string(records::shared_record(message))}));
    return heard();
  }
  void say_in_lane(std::string messages, std::size_t count) {
    hear(group_.apply(records::PublishBatch{ShardKit::lane(), LaneSequence(published_ + 1),
                                            std::move(messages)}));
    published_ += count;
  }
  std::vector<std::string> say(ShardKit& at, records::Command command) {
    hear(at.apply(std::move(command)));
    return heard();
  }
  std::vector<std::string> acknowledge(ShardKit& at, const Owned& by, std::uint16_t id) {
    return say(at, records::Acks{by, {{AckKind::kPuback, mqtt::PacketId(id)}}});
  }

  // Records the deliveries and drops in their order, and ignores all other effects.
  void hear(const std::vector<std::string>& words) {
    std::ranges::copy_if(words, std::back_inserter(heard_), [](const std::string& word) {
      return word.starts_with("deliver") || word.starts_with("dropped");
    });
  }
  std::vector<std::string> heard() {
    carry_all();
    return std::exchange(heard_, {});
  }
  void carry_all() {
    while (carry(group_, other_) || carry(other_, group_)) {
    }
  }
  bool carry(ShardKit& from, ShardKit& to) {
    const ShardId source = from.shard().id();
    const ShardId destination = to.shard().id();
    std::vector<std::pair<LaneSequence, std::string>> sent;
    from.shard().outboxes().for_each(
        [&](const records::Destination&, LaneSequence sequence, const records::OutboxRow& row) {
          sent.emplace_back(sequence, row.message);
        });
    for (const auto& [sequence, message] : sent) {
      hear(to.apply(records::PublishBatch{records::lane_of(source), sequence, message}));
      from.apply(records::OutboxDone{destination, sequence});
    }
    return !sent.empty();
  }
  void restart() {
    for (ShardKit* kit : {&group_, &other_}) {
      kit->flush();
      kit->restart();
    }
  }

  ShardKit group_{std::size_t{4} << 20U, kShard, true};
  ShardKit other_{std::size_t{4} << 20U, kMembersShard, true};
  std::vector<std::string> heard_;
  std::uint64_t published_ = 0;
  std::uint64_t sent_straight_ = 0;
};

TEST_F(MembersTest, get_messages_in_turn_wherever_they_are) {
  join(group_, "near");
  join(other_, "far");
  EXPECT_THAT(publish({{"t", "1"}, {"t", "2"}, {"t", "3"}, {"t", "4"}}),
              UnorderedElementsAre("deliver 1 id 1 t:1 q1", "deliver 1 id 1 t:2 q1",
                                   "deliver 1 id 2 t:3 q1", "deliver 1 id 2 t:4 q1"));
}

TEST_F(MembersTest, report_nothing_of_a_straight_message) {
  const Owned far = join(other_, "far");
  const std::uint64_t entries = group_.index();
  EXPECT_THAT(send_straight({"t", "1"}), ElementsAre("deliver 1 id 1 t:1 q1"));
  restart();
  EXPECT_THAT(acknowledge(other_, far, 1), IsEmpty());
  // This is what a lane makes of a message that has expired.
  EXPECT_THAT(send_straight({"t", "", mqtt::Qos::kAtMostOnce}), ElementsAre(StartsWith("dropped")));
  EXPECT_EQ(group_.index(), entries);
}

TEST_F(MembersTest, leave_straight_messages_to_the_group_while_they_are_full) {
  const Owned far = join(other_, "far", 1);
  send_straight({"t", "1"});
  restart();
  EXPECT_THAT(send_straight({"t", "2"}), IsEmpty());
  restart();
  EXPECT_THAT(send_straight({"t", "3"}), IsEmpty());
  join(group_, "near", 1);
  EXPECT_THAT(heard(), ElementsAre("deliver 2 id 1 t:2 q1"));
  EXPECT_THAT(acknowledge(other_, far, 1), ElementsAre("deliver 1 id 2 t:3 q1"));
}

TEST_F(MembersTest, give_back_straight_messages_that_they_may_not_see) {
  const Owned far = join(other_, "far", 1);
  join(group_, "near");
  send_straight({"t", "1"});
  EXPECT_THAT(say(other_, records::Acks{far, {{AckKind::kNotAllowed, mqtt::PacketId(1)}}}),
              ElementsAre("deliver 2 id 1 t:1 q1"));
}

TEST_F(MembersTest, give_back_straight_messages_when_they_leave_and_end) {
  const Owned far = join(other_, "far");
  join(group_, "near");
  send_straight({"t", "1"});
  EXPECT_THAT(say(other_, records::Unsubscribe{far, {std::string(kFilter)}}), IsEmpty());
  EXPECT_THAT(send_straight({"t", "2"}), ElementsAre("deliver 2 id 1 t:2 q1"));
  restart();
  EXPECT_THAT(say(other_, Close{.by = far, .expiry_interval_seconds = 0}),
              ElementsAre("deliver 2 id 2 t:1 q1"));
}

// The member's session has number 2 in the group's shard and number 1 in the other shard.
TEST_F(MembersTest, get_no_more_than_they_take) {
  const Owned far = join(other_, "far", 1);
  EXPECT_THAT(publish({{"t", "1"}, {"t", "2"}, {"t", "3"}}), ElementsAre("deliver 1 id 1 t:1 q1"));
  restart();
  EXPECT_THAT(acknowledge(other_, far, 1), ElementsAre("deliver 1 id 2 t:2 q1"));
  join(group_, "near", 1);
  EXPECT_THAT(heard(), ElementsAre("deliver 2 id 1 t:3 q1"));
}

TEST_F(MembersTest, leave_what_waits_to_whoever_is_there) {
  const Owned far = join(other_, "far");
  EXPECT_THAT(say(other_, Close{.by = far}), IsEmpty());
  EXPECT_THAT(publish({{"t", "1"}}), IsEmpty());
  restart();
  join(group_, "near");
  EXPECT_THAT(heard(), ElementsAre("deliver 2 id 1 t:1 q1"));
}

// Any messages may fill the member's queue. Nothing is lost if other members have room, or this
// member has room again.
TEST_F(MembersTest, whose_queue_is_full_leave_messages_to_others) {
  const Owned near = group_.open("near", {.receive_maximum = 1, .queue_messages_max = 2});
  subscribe(group_, near, kFilter);
  subscribe(group_, near, "x");
  say_in_lane(record({"x", "1"}), 1);
  EXPECT_THAT(publish({{"t", "1"}}), ElementsAre("deliver 1 id 1 x:1 q1"));
  say_in_lane(record({"x", "2"}) + record({"x", "3"}), 2);
  EXPECT_THAT(publish({{"t", "2"}}), IsEmpty());
  restart();
  const Owned far = join(other_, "far");
  EXPECT_THAT(heard(), UnorderedElementsAre("deliver 1 id 1 t:1 q1", "deliver 1 id 2 t:2 q1"));
  say(other_, Close{.by = far});
  EXPECT_THAT(publish({{"t", "3"}}), IsEmpty());
  EXPECT_THAT(acknowledge(group_, near, 1), ElementsAre("deliver 1 id 2 x:2 q1"));
  EXPECT_THAT(acknowledge(group_, near, 2), ElementsAre("deliver 1 id 3 x:3 q1"));
  EXPECT_THAT(acknowledge(group_, near, 3), ElementsAre("deliver 1 id 4 t:3 q1"));
}

// The connection may close before its SUBSCRIBE reaches the shard.
TEST_F(MembersTest, who_are_away_already_get_nothing) {
  const Owned near = group_.open("near");
  say(group_, Close{.by = near});
  say(group_, Subscribe{near,
                        {{std::string(kFilter),
                          {.qos = mqtt::Qos::kAtLeastOnce,
                           .group = records::GroupPlace{kClusterGroup, kShard, {}}}}}});
  EXPECT_THAT(publish({{"t", "1"}}), IsEmpty());
  hear(group_.apply(group_.open_command("near")));
  EXPECT_THAT(heard(), ElementsAre("deliver 1 id 1 t:1 q1"));
}

// P-1: a node that does not know the subscribers sends the message without the names of groups.
TEST_F(MembersTest, get_what_names_no_group) {
  const auto publish_to_all = [&](const std::string& payload) {
    say_in_lane(records_for(records::kMatchingGroups, {{"t", payload}, {"other", payload}}), 2);
    return heard();
  };
  EXPECT_THAT(publish_to_all("early"), IsEmpty());
  const Owned far = join(other_, "far");
  EXPECT_THAT(publish_to_all("1"), ElementsAre("deliver 1 id 1 t:1 q1"));
  restart();
  EXPECT_THAT(publish_to_all("2"), ElementsAre("deliver 1 id 2 t:2 q1"));
  say(other_, records::Unsubscribe{far, {std::string(kFilter)}});
  EXPECT_THAT(publish_to_all("late"), IsEmpty());
  EXPECT_EQ(group_.shard().sessions().queued().messages, 0);
}

// A message in flight to a member that has gone comes back and does not count against that member.
TEST_F(MembersTest, who_may_not_see_it_are_passed_over_until_they_may) {
  const Owned far = join(other_, "far");
  const auto bar = [&](bool is_barred) {
    records::SubscriptionRecord options{.qos = mqtt::Qos::kExactlyOnce,
                                        .group = records::GroupPlace{kClusterGroup, kShard, {}}};
    options.is_barred = is_barred;
    return say(other_, Subscribe{far, {{std::string(kFilter), options}}});
  };
  bar(true);
  EXPECT_THAT(publish({{"t", "1"}}), IsEmpty());
  restart();
  // A new connection does not change that.
  say(other_, Close{.by = far});
  hear(other_.apply(other_.open_command("far")));
  EXPECT_THAT(heard(), IsEmpty());
  join(group_, "near");
  EXPECT_THAT(heard(), ElementsAre("deliver 2 id 1 t:1 q1"));
  const DurableSession* session = other_.shard().sessions().find(TenantId(0), "far");
  EXPECT_TRUE(other_.shard().sessions().subscription(*session, kFilter)->is_barred);
}

// The member returns the messages in flight when its client lost the right, and those behind them.
TEST_F(MembersTest, who_may_not_see_it_any_more_give_it_back) {
  const Owned far = join(other_, "far", 2);
  publish({{"t", "1"}, {"t", "2", mqtt::Qos::kExactlyOnce}});
  join(group_, "near");
  records::SubscriptionRecord options{.qos = mqtt::Qos::kExactlyOnce,
                                      .group = records::GroupPlace{kClusterGroup, kShard, {}}};
  options.is_barred = true;
  say(other_, Subscribe{far, {{std::string(kFilter), options}}});
  EXPECT_THAT(say(other_, records::Acks{far,
                                        {{AckKind::kNotAllowed, mqtt::PacketId(1)},
                                         {AckKind::kNotAllowed, mqtt::PacketId(2)}}}),
              ElementsAre("deliver 2 id 1 t:1 q1", "deliver 2 id 2 t:2 q2"));
  other_.flush();
  EXPECT_EQ(other_.rows(storage::Table::kQueue), 0);
}

TEST_F(MembersTest, who_go_give_back_what_comes_behind_them) {
  const Owned far = join(other_, "far", 1);
  Bytes group;
  records::add_group(group, kClusterGroup);
  say_in_lane(records::with_groups(record({"t", "1"}), records::GroupList(group)), 1);
  other_.apply(Close{.by = far});
  EXPECT_THAT(heard(), IsEmpty());
  hear(other_.apply(other_.open_command("far", {.receive_maximum = 1})));
  EXPECT_THAT(heard(), ElementsAre("deliver 1 id 1 t:1 q1"));
}

TEST_F(MembersTest, whose_session_ends_leave_their_messages_to_others) {
  const Owned far = join(other_, "far");
  EXPECT_THAT(publish({{"t", "1"}, {"t", "2", mqtt::Qos::kExactlyOnce}}),
              ElementsAre("deliver 1 id 1 t:1 q1", "deliver 1 id 2 t:2 q2"));
  join(group_, "near");
  // MQTT-4.8.2-5: the client may already have a message that was in flight at QoS 2.
  say(other_, Close{.by = far, .expiry_interval_seconds = 0});
  EXPECT_THAT(say(other_, records::OutboxDone{kMembersShard, LaneSequence(0)}),
              testing::Not(testing::Contains(testing::HasSubstr("t:2"))));
}

// E-032: the waiting messages are removed with the last member, in the store too.
TEST_F(MembersTest, end_their_group_when_the_last_one_leaves) {
  const Owned far = join(other_, "far", 1);
  publish({{"t", "1"}, {"t", "2"}});
  say(other_, records::Unsubscribe{far, {std::string(kFilter)}});
  group_.pass(std::chrono::milliseconds(1));
  restart();
  EXPECT_EQ(group_.shard().sessions().find(TenantId(0), records::client_id_of(kClusterGroup)),
            nullptr);
  EXPECT_EQ(group_.rows(storage::Table::kQueue), 0);
}

// The report of the first member and a message take different paths.
TEST_F(MembersTest, get_what_was_there_before_them) {
  EXPECT_THAT(publish({{"t", "1"}}), IsEmpty());
  join(other_, "far");
  EXPECT_THAT(heard(), ElementsAre("deliver 1 id 1 t:1 q1"));
}

TEST_F(MembersTest, who_never_come_leave_nothing_behind) {
  EXPECT_THAT(publish({{"t", "1"}}), IsEmpty());
  group_.pass(std::chrono::minutes(2));
  group_.pass(std::chrono::milliseconds(1));
  group_.flush();
  EXPECT_EQ(group_.rows(storage::Table::kSession), 0);
  EXPECT_EQ(group_.rows(storage::Table::kQueue), 0);
}

// The shard of each matching group gets the message, and every copy names all groups.
TEST_F(MembersTest, get_nothing_from_shards_of_other_groups) {
  hear(other_.apply(records::PublishBatch{ShardKit::lane(), LaneSequence(1),
                                          records_for(kClusterGroup, {{"t", "1"}})}));
  EXPECT_EQ(other_.shard().sessions().queued().messages, 0);
  EXPECT_EQ(other_.shard().sessions().find(TenantId(0), records::client_id_of(kClusterGroup)),
            nullptr);
}

// A full member drops the group's messages, and the group, in the same shard, then assigns it more.
// The member's remaining room must be stored, not only held in memory.
TEST(Members, have_the_same_room_after_a_restart) {
  std::vector<std::vector<std::string>> next;
  for (const bool restarts : {false, true}) {
    ShardKit kit(std::size_t{4} << 20U, kShard, true);
    kit.attach();
    const auto publish = [&kit](std::uint64_t first, std::string messages) {
      return kit.apply(
          records::PublishBatch{ShardKit::lane(), LaneSequence(first), std::move(messages)});
    };
    const Owned by = kit.open("a", {.receive_maximum = 3, .queue_messages_max = 3});
    kit.apply(Subscribe{by,
                        {{"p", {.qos = mqtt::Qos::kAtLeastOnce}},
                         {std::string(kFilter),
                          {.qos = mqtt::Qos::kAtLeastOnce,
                           .group = records::GroupPlace{kClusterGroup, kShard, {}}}}}});
    publish(1, record({"p", "0"}) + record({"p", "1"}) + record({"p", "2"}));
    std::vector<Said> all;
    for (int i = 1; i <= 6; ++i) {
      all.push_back({"t", std::to_string(i)});
    }
    publish(4, records_for(kClusterGroup, all));
    EXPECT_THAT(publish(10, record({"p", "3"})), Contains(StartsWith("dropped")));
    if (restarts) {
      kit.flush();
      kit.restart();
    }
    next.push_back(kit.pass(std::chrono::milliseconds(1)));
    next.back().push_back(std::to_string(kit.shard().outboxes().last(kShard).value()));
  }
  EXPECT_EQ(next[0], next[1]);
}

TEST_F(MembersTest, keep_a_topic_or_a_publisher_together_if_asked) {
  using enum mqtt::ShareStrategy;
  for (const auto strategy : {kHashTopic, kHashClient}) {
    const Owned near = join(group_, "near", 2, strategy);
    const Owned far = join(other_, "far", 2, strategy);
    std::vector<Said> all;
    for (int i = 0; i < 6; ++i) {
      all.push_back({.topic = "t", .payload = std::to_string(i), .publisher = 7});
    }
    publish(all);
    const auto has = [](ShardKit& kit, const char* client) {
      const DurableSession* session = kit.shard().sessions().find(TenantId(0), client);
      return session->window.size() + session->queue.size();
    };
    EXPECT_EQ(std::max(has(group_, "near"), has(other_, "far")), 6U);
    say(group_, Close{.by = near, .expiry_interval_seconds = 0});
    say(other_, Close{.by = far, .expiry_interval_seconds = 0});
  }
}

}  // namespace
}  // namespace godwit::shard
