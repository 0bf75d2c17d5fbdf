#include "broker/shard_server/shard_turn.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {
namespace {

class ShardTurnTest : public testing::Test, private TurnOutput {
 protected:
  ShardTurnTest() {
    node_.settle();
    node_.server().request({ThreadIndex(0), ShardId(0), Token(1),
                            records::Open{.client_id = "a",
                                          .client_hash = 1,
                                          .connection = connection_number(ThreadIndex(0), 1),
                                          .expiry_interval_seconds = 9,
                                          .receive_maximum = 1}});
    for (const Answers::One& one : node_.round()) {
      if (const auto* told = std::get_if<Told>(&one.answer)) {
        const records::Owner& owner = std::get<records::Opened>(told->event).owner;
        session_ = {owner.session, owner.epoch};
      }
    }
  }

  void write(std::vector<replica::CommitWork> /*work*/) override { calls_.emplace_back("write"); }
  void read(std::vector<RowRead> /*reads*/) override { ADD_FAILURE(); }
  void send(ToPeers /*to_peers*/) override { calls_.emplace_back("send"); }
  void answer(ThreadIndex front, std::vector<Answer>& answers) override {
    std::string call = "front " + std::to_string(front.value());
    for (const Answer& one : answers) {
      call += std::holds_alternative<RouteTold>(one) ? " route" : " other";
    }
    calls_.push_back(turn_.routes().empty() ? call : call + ", in the table");
  }
  // Subscribes at front 1, and keeps the calls for fronts.
  void subscribe_to(const std::string& filter) {
    records::Subscribe subscribe{.by = session_};
    subscribe.subscriptions.push_back({filter, {.qos = mqtt::Qos::kAtLeastOnce}});
    node_.server().request({ThreadIndex(1), ShardId(0), Token(2), subscribe});
    node_.turn();
    node_.cycle();
    node_.take_finished();
    turn_.run();
    EXPECT_THAT(calls_, testing::IsSupersetOf({"send"}));
    std::erase_if(calls_, [](const std::string& call) { return !call.starts_with("front"); });
  }

  Disk disk_;
  NodeKit node_{disk_, 1, Instant(std::chrono::hours(1)), {}, 3};
  ShardTurn turn_{node_.server(), *this, 3};
  records::Owned session_;
  std::vector<std::string> calls_;
};

// P-1: the subscriber at front 1 may tell a publisher at front 2 as soon as it has its SUBACK.
TEST_F(ShardTurnTest, applies_a_route_before_any_front_hears_that_it_is_subscribed) {
  subscribe_to("t");
  EXPECT_THAT(calls_,
              testing::ElementsAre("front 0 route, in the table", "front 1 other, in the table"));
}

TEST_F(ShardTurnTest, applies_once_what_every_front_is_told) {
  Answers answers;
  answers.tell_every(3, RouteTold{ShardId(1), {}, "old", true, 1});
  answers.tell_every(3, RouteTold{ShardId(1), {}, "new", true, 2});
  answers.tell_every(3, records::RoutesSwept{ShardId(1), 2});
  turn_.apply_routes(answers);
  EXPECT_FALSE(turn_.routes().empty());
  answers = {};
  answers.tell(ThreadIndex(0), RouteTold{ShardId(1), {}, "new", false, 2});
  turn_.apply_routes(answers);
  EXPECT_TRUE(turn_.routes().empty());
}

TEST_F(ShardTurnTest, tells_every_front_a_group_before_any_hears_that_it_is_subscribed) {
  subscribe_to("$share/g/t");
  EXPECT_THAT(calls_, testing::ElementsAre("front 1 route", "front 2 route", "front 0 route",
                                           "front 1 other"));
}

TEST_F(ShardTurnTest, is_due_after_input_and_at_its_deadline) {
  turn_.run();
  EXPECT_FALSE(turn_.is_due(node_.now()));
  EXPECT_TRUE(turn_.is_due(turn_.next_deadline()));
  turn_.note_input();
  EXPECT_TRUE(turn_.is_due(node_.now()));
}

TEST_F(ShardTurnTest, is_late_soon_after_a_heartbeat_was_due) {
  turn_.run();
  EXPECT_GT(turn_.late_from(), turn_.next_deadline());
  EXPECT_LT(turn_.late_from(), node_.now() + 2 * raft::Options().heartbeat_interval);
}

}  // namespace
}  // namespace godwit::shard_server
