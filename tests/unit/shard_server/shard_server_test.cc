#include "broker/shard_server/server/shard_server.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {
namespace {

using records::Owned;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr ShardId kHostedShard{1};
constexpr ThreadIndex kClientThread{1};

class ShardServerTest : public testing::Test {
 protected:
  ShardServerTest() { settle(); }

  void settle() {
    node_.settle();
    static_cast<void>(node_.answers());
  }
  static records::Open open(const std::string& client) {
    return {.client_id = client,
            .client_hash = std::hash<std::string>()(client),
            .connection = connection_number(kClientThread, 5),
            .expiry_interval_seconds = 100,
            .receive_maximum = 10,
            .queue_messages_max = 100,
            .queue_bytes_max = 100'000};
  }
  static records::Open clean_open(const std::string& client) {
    records::Open command = open(client);
    command.clean_start = true;
    command.expiry_interval_seconds = 0;
    return command;
  }
  raft::LogIndex applied() {
    node_.server().save_all();
    node_.turn();
    node_.cycle();
    node_.turn();
    return node_.server().shards().replica(kHostedShard).saved_index();
  }
  // Returns "thread +filter" or "thread -filter" for each route in the answers.
  static std::vector<std::string> routes_in(const std::vector<Answers::One>& answers) {
    std::vector<std::string> routes;
    for (const Answers::One& one : answers) {
      if (const auto* route = std::get_if<RouteTold>(&one.answer)) {
        routes.push_back(
            fmt::format("{} {}{}", one.to.value(), route->add ? "+" : "-", route->filter));
      }
    }
    return routes;
  }
  void request(records::Command command, std::uint64_t token = 1) {
    node_.server().request({kClientThread, kHostedShard, Token(token), std::move(command)});
  }
  void publish(std::string_view payload, std::uint64_t token, mqtt::Qos qos) {
    mail_publish(node_.server(),
                 {kClientThread, kHostedShard, Token(token), make_record("t", payload, qos)});
  }
  // Opens the session and returns its ownership.
  Owned opened(records::Open command) {
    request(std::move(command));
    const auto answers = node_.round();
    const shard::Owner owner =
        std::get<shard::Opened>(std::get<Told>(answers.at(0).answer).event).owner;
    return {owner.session, owner.epoch};
  }
  Owned subscriber() {
    const Owned by = opened(open("a"));
    request(records::Subscribe{by, {{"t", {.qos = mqtt::Qos::kExactlyOnce}}}});
    static_cast<void>(node_.round());
    return by;
  }

  void subscriber_again() {
    publish("x", 9, mqtt::Qos::kAtLeastOnce);
    node_.turn();
  }

  Disk disk_;
  NodeKit node_{disk_, 1, Instant(std::chrono::hours(1))};
};

TEST_F(ShardServerTest, answers_when_the_disk_has_it_and_not_before) {
  request(open("a"), 7);
  node_.turn();
  EXPECT_THAT(node_.answers(), IsEmpty());
  node_.cycle();
  EXPECT_THAT(node_.answers(), IsEmpty());
  node_.turn();
  const auto answers = node_.answers();
  ASSERT_THAT(answers, SizeIs(2));
  EXPECT_EQ(answers[0].to, kClientThread);
  EXPECT_TRUE(std::holds_alternative<Told>(answers[0].answer));
  EXPECT_EQ(std::get<Done>(answers[1].answer).token, Token(7));
}

// After a restart, this answer is all that the front knows of the session.
TEST_F(ShardServerTest, tells_what_a_session_that_goes_on_subscribes_to) {
  const Owned by = subscriber();
  request(records::Subscribe{by, {{"$share/g/s", {.identifier = 9}}}});
  request(records::Close{.by = by});
  static_cast<void>(node_.round());
  request(open("a"));
  const auto answers = node_.round();
  const auto& opened = std::get<shard::Opened>(std::get<Told>(answers.at(0).answer).event);
  EXPECT_TRUE(opened.session_present);
  EXPECT_EQ(opened.subscriptions,
            (std::vector<records::Subscribe::One>{{"$share/g/s", {.identifier = 9}},
                                                  {"t", {.qos = mqtt::Qos::kExactlyOnce}}}));
}

// The first front is told last, so that its clients cannot overtake the other fronts' routes.
TEST_F(ShardServerTest, tells_every_thread_which_publishes_have_to_come) {
  const Owned by = opened(open("a"));
  request(records::Subscribe{by, {{"t", {.qos = mqtt::Qos::kExactlyOnce}}, {"zero", {}}}});
  EXPECT_THAT(routes_in(node_.round()), ElementsAre("0 +t"));
  request(records::Close{.by = by, .expiry_interval_seconds = 0});
  EXPECT_THAT(routes_in(node_.round()), ElementsAre("0 -t"));
}

// The routes in the saved state must be requested. The routes from later log entries are announced.
TEST_F(ShardServerTest, knows_its_routes_after_a_start) {
  const Owned by = subscriber();
  node_.server().save_all();
  node_.turn();
  node_.cycle();
  node_.turn();
  request(records::Subscribe{by, {{"later", {.qos = mqtt::Qos::kAtLeastOnce}}, {"zero", {}}}});
  static_cast<void>(node_.round());
  NodeKit again(disk_, 2, node_.now() + std::chrono::seconds(5));
  std::vector<std::string> routes;
  for_each_route(again.server().shards(), [&](const RouteTold& route) {
    EXPECT_EQ(route.shard, kHostedShard);
    EXPECT_TRUE(route.add);
    routes.push_back(route.filter);
  });
  EXPECT_THAT(routes, ElementsAre("t"));
  again.settle();
  EXPECT_THAT(routes_in(again.answers()), ElementsAre("0 +later"));
}

// P-12: clean clients need no log entry.
TEST_F(ShardServerTest, answers_a_clean_client_without_an_entry) {
  const raft::LogIndex before = applied();
  request(clean_open("a"), 7);
  const auto answers = node_.answers();
  ASSERT_THAT(answers, SizeIs(2));
  const auto& opened = std::get<shard::Opened>(std::get<Told>(answers[0].answer).event);
  EXPECT_EQ(opened.owner.session, records::SessionNumber());
  EXPECT_EQ(opened.owner.connection, connection_number(kClientThread, 5));
  EXPECT_FALSE(opened.session_present);
  EXPECT_EQ(std::get<Done>(answers[1].answer).token, Token(7));
  static_cast<void>(node_.round());
  EXPECT_EQ(applied(), before);
}

// The log is needed to end a session first, to store a will, or to order several CONNECTs.
TEST_F(ShardServerTest, takes_a_clean_client_through_the_log_if_there_is_something_to_decide) {
  request(open("a"));
  request(clean_open("a"));  // The previous request is not decided yet.
  EXPECT_THAT(node_.answers(), IsEmpty());
  static_cast<void>(node_.round());
  request(clean_open("a"));
  EXPECT_THAT(node_.answers(), IsEmpty());
  records::Open with_will = clean_open("b");
  with_will.will = records::Will{make_record("w", "gone", mqtt::Qos::kAtLeastOnce), 0};
  request(with_will);
  EXPECT_THAT(node_.answers(), IsEmpty());
  records::Open kept = clean_open("c");
  kept.expiry_interval_seconds = 1;
  request(kept);
  EXPECT_THAT(node_.answers(), IsEmpty());
}

TEST_F(ShardServerTest, gathers_what_comes_while_the_disk_writes) {
  subscriber();
  publish("1", 1, mqtt::Qos::kAtLeastOnce);
  node_.turn();
  for (std::uint64_t token = 2; token <= 50; ++token) {
    publish("x", token, mqtt::Qos::kAtLeastOnce);
    node_.turn();
  }
  node_.cycle();
  node_.turn();
  // Two entries were in flight, and the other requests gathered behind them.
  EXPECT_THAT(node_.answers(), SizeIs(2 + 2));
  node_.cycle();
  node_.turn();
  std::size_t done = 0;
  for (const Answers::One& one : node_.answers()) {
    done += std::holds_alternative<Done>(one.answer) ? 1 : 0;
  }
  EXPECT_EQ(done, 48);
}

TEST_F(ShardServerTest, delivers_to_the_thread_of_the_connection) {
  const Owned by = subscriber();
  publish("hello", 3, mqtt::Qos::kAtLeastOnce);
  const auto answers = node_.round();
  ASSERT_THAT(answers, SizeIs(2));
  const auto& delivered = std::get<Delivered>(answers[1].answer);
  EXPECT_EQ(answers[1].to, kClientThread);
  EXPECT_EQ(delivered.delivery.owner.session, by.session);
  EXPECT_EQ(payload_of(delivered.record), "hello");
}

TEST_F(ShardServerTest, refuses_what_is_too_much) {
  Disk disk;
  NodeKit small(disk, 1, Instant(std::chrono::hours(1)),
                {.waiting_bytes_max = 100, .waiting_requests_max = 2});
  small.settle();
  static_cast<void>(small.answers());
  for (std::uint64_t token = 1; token <= 3; ++token) {
    mail_publish(small.server(), {kClientThread, kHostedShard, Token(token), std::string(60, 'x')});
  }
  std::vector<std::uint64_t> busy;
  for (const Answers::One& one : small.answers()) {
    EXPECT_EQ(std::get<Refused>(one.answer).reason, Refusal::kBusy);
    busy.push_back(std::get<Refused>(one.answer).token.value());
  }
  EXPECT_THAT(busy, ElementsAre(2, 3));
}

TEST_F(ShardServerTest, refuses_what_no_entry_can_hold) {
  Disk disk;
  NodeKit small(disk, 1, Instant(std::chrono::hours(1)), {.record_bytes_max = 100});
  small.settle();
  static_cast<void>(small.answers());
  mail_publish(small.server(), {kClientThread, kHostedShard, Token(1), std::string(101, 'x')});
  small.server().request({kClientThread, kHostedShard, Token(2),
                          records::Qos2Receive{{}, mqtt::PacketId(1), std::string(101, 'x'), {}}});
  for (const Answers::One& one : small.answers()) {
    EXPECT_EQ(std::get<Refused>(one.answer).reason, Refusal::kTooLarge);
  }
}

// Requests that need several entries stay in order, and none is left behind.
TEST_F(ShardServerTest, makes_as_many_entries_as_requests_need) {
  Disk disk;
  NodeKit small(disk, 1, Instant(std::chrono::hours(1)), {.entry_bytes_max = 200});
  small.settle();
  static_cast<void>(small.answers());
  std::vector<std::uint64_t> expected;
  for (std::uint64_t token = 1; token <= 9; ++token) {
    small.server().request({kClientThread, kHostedShard, Token(token),
                            records::Qos2Receive{{}, mqtt::PacketId(1), std::string(90, 'x'), {}}});
    expected.push_back(token);
  }
  std::vector<std::uint64_t> done;
  for (int round = 0; round < 8; ++round) {
    for (const Answers::One& one : small.round()) {
      done.push_back(std::get<Done>(one.answer).token.value());
    }
  }
  EXPECT_EQ(done, expected);
}

// The node stops cleanly while the last save is still in progress.
TEST_F(ShardServerTest, saves_all_at_any_time) {
  subscriber();
  node_.server().save_all();
  node_.turn();
  subscriber_again();
  node_.server().save_all();
}

TEST_F(ShardServerTest, refuses_before_the_shard_is_led) {
  Disk disk;
  NodeKit node(disk, 1, Instant(std::chrono::hours(1)));
  node.server().request({kClientThread, kHostedShard, Token(4), open("a")});
  const auto answers = node.answers();
  ASSERT_THAT(answers, SizeIs(1));
  EXPECT_EQ(std::get<Refused>(answers[0].answer).reason, Refusal::kUnavailable);
}

TEST_F(ShardServerTest, passes_on_qos_2_to_other_shards_and_completes_when_they_have_it) {
  const Owned by = opened(open("a"));
  request(records::Qos2Receive{by,
                               mqtt::PacketId(9),
                               make_record("t", "x", mqtt::Qos::kExactlyOnce),
                               {{ShardId(2)}, {}, {}}});
  request(records::Qos2Release{by, mqtt::PacketId(9)});
  std::vector<std::string> told;
  for (int round = 0; round < 5; ++round) {
    for (const Answers::One& one : node_.round()) {
      if (const auto* event = std::get_if<Told>(&one.answer)) {
        told.push_back(std::holds_alternative<shard::Qos2Received>(event->event) ? "pubrec"
                                                                                 : "pubcomp");
      }
    }
  }
  EXPECT_THAT(told, ElementsAre("pubrec", "pubcomp"));
  bool left = false;
  node_.server()
      .shards()
      .replica(kHostedShard)
      .shard()
      .outboxes()
      .for_each([&](const auto&, const auto&, const auto&) { left = true; });
  EXPECT_FALSE(left);
}

// Otherwise each of many early lane batches would cause a resend of all of them.
TEST_F(ShardServerTest, closes_a_gap_between_shards_once) {
  const Owned by = opened(open("a"));
  for (std::uint64_t early = 10; early < 30; ++early) {
    node_.server()
        .shards()
        .leadership(ShardId(2))
        ->propose(records::PublishBatch{records::lane_of(kHostedShard),
                                        records::LaneSequence(early),
                                        make_record("t", "early", mqtt::Qos::kAtLeastOnce)});
  }
  request(records::Qos2Receive{by,
                               mqtt::PacketId(9),
                               make_record("t", "x", mqtt::Qos::kExactlyOnce),
                               {{ShardId(2)}, {}, {}}});
  static_cast<void>(node_.round());
  static_cast<void>(node_.round());
  // The events are the message and one resend.
  EXPECT_THAT(node_.server().shards().replica(ShardId(2)).effects().events, SizeIs(2));
}

TEST_F(ShardServerTest, asks_for_a_match_of_a_will_and_brings_it_to_clean_sessions) {
  records::Open with_will = open("a");
  with_will.user_name = "somebody";
  with_will.will = records::Will{make_record("w", "gone", mqtt::Qos::kAtLeastOnce), 0};
  request(records::Close{.by = opened(with_will), .keeps_will = true});
  const auto closed = node_.round();
  ASSERT_THAT(closed, SizeIs(2));
  const auto& will = std::get<WillToMatch>(closed[0].answer);
  EXPECT_EQ(payload_of(will.record), "gone");
  EXPECT_EQ(will.client_id, "a");
  EXPECT_EQ(will.user_name, "somebody");
  request(records::WillFire{will.session, will.will, {{}, {NodeId(1)}, {}}});
  const auto fired = node_.round();
  ASSERT_THAT(fired, SizeIs(2));
  const auto& message = std::get<ForNode>(fired[0].answer);
  EXPECT_EQ(payload_of(message.record), "gone");
  request(records::OutboxDone{records::Destination(NodeId(1)), message.sequence});
  static_cast<void>(node_.round());
  EXPECT_EQ(node_.server().shards().replica(kHostedShard).shard().outboxes().bytes(), 0);
}

TEST_F(ShardServerTest, writes_an_entry_when_a_session_expires) {
  const Owned by = subscriber();
  request(records::Close{.by = by});
  static_cast<void>(node_.round());
  node_.pass(std::chrono::seconds(99));
  settle();
  EXPECT_EQ(node_.server().shards().replica(kHostedShard).shard().sessions().size(), 1);
  EXPECT_LE(node_.server().next_deadline(), node_.now() + std::chrono::seconds(1));
  node_.pass(std::chrono::seconds(1));
  settle();
  EXPECT_EQ(node_.server().shards().replica(kHostedShard).shard().sessions().size(), 0);
}

// A new process starts on the disk of the previous one, whose connections had the same numbers.
TEST_F(ShardServerTest, tells_nobody_what_it_reads_back_from_the_log) {
  subscriber();
  publish("hello", 3, mqtt::Qos::kAtLeastOnce);
  static_cast<void>(node_.round());
  NodeKit again(disk_, 2, node_.now() + std::chrono::seconds(5));
  EXPECT_EQ(again.problem(), "");
  again.settle();
  for (const Answers::One& one : again.answers()) {
    EXPECT_TRUE(std::holds_alternative<RouteTold>(one.answer));
  }
  EXPECT_EQ(again.server().shards().replica(kHostedShard).shard().sessions().size(), 1);
}

// The message is in the saved state, so no replayed entry would send it.
TEST_F(ShardServerTest, sends_on_after_a_start_what_other_shards_do_not_have) {
  const Owned by = opened(open("a"));
  request(records::Qos2Receive{by,
                               mqtt::PacketId(9),
                               make_record("t", "x", mqtt::Qos::kExactlyOnce),
                               {{ShardId(2)}, {}, {}}});
  static_cast<void>(node_.round());
  ASSERT_GT(node_.server().shards().replica(kHostedShard).shard().outboxes().bytes(), 0);
  node_.server().save_all();
  node_.turn();
  node_.cycle();
  NodeKit again(disk_, 2, node_.now() + std::chrono::seconds(5));
  EXPECT_EQ(again.problem(), "");
  again.settle();
  EXPECT_EQ(again.server().shards().replica(kHostedShard).shard().outboxes().bytes(), 0);
}

// P-10: otherwise a new subscriber could read an older value than the acknowledged one.
TEST_F(ShardServerTest, has_settled_when_every_shard_has_what_is_retained) {
  request(records::Qos2Receive{opened(open("a")),
                               mqtt::PacketId(9),
                               make_record("t", "x", mqtt::Qos::kExactlyOnce),
                               {.retained = ShardId(2)}});
  static_cast<void>(node_.round());
  EXPECT_FALSE(have_settled(node_.server().shards()));
  settle();
  EXPECT_TRUE(have_settled(node_.server().shards()));
}

// P-15: the state lags by a second, and is written with other data or without a sync.
TEST_F(ShardServerTest, writes_state_a_second_later) {
  subscriber();
  static_cast<void>(node_.round());
  const raft::LogIndex before = node_.server().shards().replica(kHostedShard).saved_index();
  node_.pass(std::chrono::seconds(1));
  node_.turn();
  node_.cycle();
  node_.turn();
  EXPECT_GT(node_.server().shards().replica(kHostedShard).saved_index(), before);
}

TEST_F(ShardServerTest, writes_the_state_of_one_shard_a_turn) {
  constexpr ShardId kOther{2};
  const auto saved = [&] {
    return std::array{node_.server().shards().replica(kHostedShard).saved_index(),
                      node_.server().shards().replica(kOther).saved_index()};
  };
  subscriber();
  mail_publish(node_.server(),
               {kClientThread, kOther, Token(7), make_record("t", "x", mqtt::Qos::kAtLeastOnce)});
  static_cast<void>(node_.round());
  const auto before = saved();
  node_.pass(std::chrono::seconds(1));
  node_.turn();
  node_.cycle();
  node_.turn();
  const auto after_one = saved();
  EXPECT_NE(after_one[0] > before[0], after_one[1] > before[1]);
  node_.cycle();
  node_.turn();
  const auto after_two = saved();
  EXPECT_GT(after_two[0], before[0]);
  EXPECT_GT(after_two[1], before[1]);
}

TEST(ServerLimitsTest, full_entries_take_turns_while_much_is_in_flight_and_a_small_one_does_not) {
  Disk disk;
  NodeKit node(disk, 1, Instant(), {.entry_bytes_max = 1'000, .bytes_in_flight_max = 1'000});
  node.settle();
  const auto publish = [&](std::uint16_t shard, std::uint64_t token, std::size_t bytes) {
    mail_publish(node.server(),
                 {ThreadIndex(0), ShardId(shard), Token(token),
                  make_record("t", std::string(bytes, 'x'), mqtt::Qos::kAtLeastOnce)});
  };
  publish(0, 1, 2'000);
  publish(0, 2, 2'000);
  publish(0, 3, 2'000);
  publish(1, 4, 2'000);
  publish(2, 5, 10);
  std::string done;
  for (int round = 0; round < 4; ++round, done += ' ') {
    for (const Answers::One& one : node.round()) {
      done += std::to_string(std::get<Done>(one.answer).token.value());
    }
  }
  EXPECT_EQ(done, "15 4 2 3 ");
}

}  // namespace
}  // namespace godwit::shard_server
