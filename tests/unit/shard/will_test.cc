// A will is published once, on time and never early (P-5).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::Close;
using records::Epoch;
using records::Fenced;
using records::LaneSequence;
using records::OutboxDone;
using records::Owned;
using records::SessionNumber;
using records::WillFire;
using records::WillNumber;
using testing::ElementsAre;
using testing::IsEmpty;

class WillTest : public testing::Test {
 protected:
  WillTest() { kit_.attach(); }

  Owned open(std::uint32_t delay_seconds, std::uint32_t expiry_seconds = 100) {
    return kit_.open("a", {.expiry_interval_seconds = expiry_seconds,
                           .will = records::Will{record({"w", "gone"}), delay_seconds}});
  }
  std::vector<std::string> fire(std::uint64_t will) {
    return kit_.apply(
        WillFire{records::SessionNumber(1), WillNumber(will), {{ShardId(9)}, {}, {}}});
  }

  ShardKit kit_;
};

TEST_F(WillTest, is_due_when_the_connection_is_lost) {
  EXPECT_THAT(kit_.apply(Close{.by = open(0), .keeps_will = true}), ElementsAre("will 1 due"));
  EXPECT_THAT(fire(1), ElementsAre("to shard 9 at 1"));
  EXPECT_THAT(fire(1), IsEmpty());
}

TEST_F(WillTest, goes_with_a_normal_disconnect) {
  EXPECT_THAT(kit_.apply(Close{.by = open(0)}), IsEmpty());
  EXPECT_THAT(fire(1), IsEmpty());
}

TEST_F(WillTest, waits_for_its_delay) {
  kit_.apply(Close{.by = open(10), .keeps_will = true});
  EXPECT_EQ(kit_.shard().next_deadline(), kit_.time() + std::chrono::seconds(10));
  EXPECT_THAT(fire(1), IsEmpty());
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.pass(std::chrono::seconds(10)), ElementsAre("will 1 due"));
  EXPECT_THAT(fire(1), ElementsAre("to shard 9 at 1"));
}

// The process died before it proposed the will, so the next leader is told again.
TEST_F(WillTest, that_was_due_at_a_restart_is_due_again) {
  kit_.apply(Close{.by = open(0), .keeps_will = true});
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.pass(std::chrono::seconds(0)), ElementsAre("will 1 due"));
  EXPECT_EQ(kit_.shard().wills().due().size(), 1);
}

// MQTT-3.1.3-9.
TEST_F(WillTest, is_cancelled_when_the_client_comes_back_in_time) {
  kit_.apply(Close{.by = open(10), .keeps_will = true});
  EXPECT_THAT(kit_.apply(kit_.open_command("a")), ElementsAre("opened 1 epoch 2 present"));
  EXPECT_THAT(kit_.pass(std::chrono::seconds(20)), IsEmpty());
  EXPECT_THAT(fire(1), IsEmpty());
}

TEST_F(WillTest, is_due_when_the_session_ends_before_its_delay) {
  kit_.apply(Close{.by = open(60, 5), .keeps_will = true});
  EXPECT_THAT(kit_.pass(std::chrono::seconds(5)), ElementsAre("ended 1", "will 1 due"));
}

TEST_F(WillTest, is_due_at_a_clean_start) {
  kit_.apply(Close{.by = open(60), .keeps_will = true});
  EXPECT_THAT(kit_.apply(kit_.open_command("a", {.clean_start = true})),
              ElementsAre("ended 1", "will 1 due"));
}

// The earlier will "offline" must not replace a retained "online" (P-22).
TEST_F(WillTest, arrives_before_its_client_is_let_in) {
  kit_.apply(Close{.by = open(0), .keeps_will = true});
  EXPECT_THAT(kit_.apply(kit_.open_command("a")), IsEmpty());
  EXPECT_THAT(fire(1), ElementsAre("to shard 9 at 1"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.apply(kit_.open_command("b")), ElementsAre("opened 2 epoch 3"));
  EXPECT_THAT(kit_.apply(OutboxDone{ShardId(9), LaneSequence(1)}),
              ElementsAre("opened 1 epoch 2 present"));
  EXPECT_EQ(kit_.shard().wills().bytes(), 0U);
}

// The client has another session by then.
TEST_F(WillTest, arrives_before_its_client_is_let_in_by_a_clean_start) {
  kit_.apply(Close{.by = open(60), .keeps_will = true});
  kit_.apply(kit_.open_command("a", {.clean_start = true}));
  EXPECT_THAT(kit_.apply(Close{.by = {SessionNumber(2), Epoch(2)}, .expiry_interval_seconds = 0}),
              ElementsAre("ended 2"));
  EXPECT_THAT(kit_.apply(kit_.open_command("a", {.clean_start = true})), IsEmpty());
  fire(1);
  EXPECT_THAT(kit_.apply(OutboxDone{ShardId(9), LaneSequence(1)}), ElementsAre("opened 3 epoch 3"));
}

// The will has no receiver, or its client may not publish it.
TEST_F(WillTest, that_is_for_nobody_holds_nobody_up) {
  kit_.apply(Close{.by = open(0), .keeps_will = true});
  kit_.apply(kit_.open_command("a"));
  EXPECT_THAT(kit_.apply(WillFire{SessionNumber(1), WillNumber(1), {}}),
              ElementsAre("opened 1 epoch 2 present"));
}

// The client may have sent DISCONNECT just before it reconnected elsewhere (MQTT-3.1.2-10).
TEST_F(WillTest, of_a_connection_that_is_taken_over_waits_for_its_owner) {
  open(0);
  EXPECT_THAT(kit_.apply(kit_.open_command("a")), ElementsAre("fence epoch 1"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.apply(Fenced{{SessionNumber(1), Epoch(2)}, Epoch(1)}),
              ElementsAre("will 1 due"));
  fire(1);
  EXPECT_THAT(kit_.apply(OutboxDone{ShardId(9), LaneSequence(1)}),
              ElementsAre("opened 1 epoch 2 present"));
}

TEST_F(WillTest, goes_if_the_client_said_goodbye_before_it_was_taken_over) {
  open(0);
  kit_.apply(kit_.open_command("a"));
  EXPECT_THAT(kit_.apply(Fenced{{SessionNumber(1), Epoch(2)}, Epoch(1), /*said_goodbye=*/true}),
              ElementsAre("opened 1 epoch 2 present"));
}

// No process is left that could say whether the client had sent DISCONNECT.
TEST_F(WillTest, of_a_former_owner_is_due_when_that_is_lost) {
  open(0);
  kit_.attach(2, 2);
  kit_.apply(kit_.open_command("a"));
  EXPECT_THAT(kit_.apply(records::OwnerLost{records::Attachment(1)}), ElementsAre("will 1 due"));
}

// The next connection and the session both end before the former owner has answered.
TEST_F(WillTest, of_a_former_owner_waits_for_it_when_the_session_has_ended) {
  const Close close{.by = {SessionNumber(1), Epoch(2)}, .expiry_interval_seconds = 0};
  for (const bool said_goodbye : {false, true}) {
    ShardKit kit;
    kit.attach();
    kit.open("a",
             {.expiry_interval_seconds = 100, .will = records::Will{record({"w", "gone"}), 0}});
    kit.apply(kit.open_command("a"));
    EXPECT_THAT(kit.apply(close), IsEmpty());
    kit.flush();
    kit.restart();
    const auto words = kit.apply(Fenced{{SessionNumber(1), Epoch(2)}, Epoch(1), said_goodbye});
    EXPECT_EQ(words.size(), said_goodbye ? 1U : 2U);
    EXPECT_EQ(words.at(0), "ended 1");
    EXPECT_THAT(kit.pass(std::chrono::seconds(10)), IsEmpty());
  }
}

// Only the former owner knows whether its client sent DISCONNECT, however many connections follow.
TEST_F(WillTest, of_a_former_owner_is_not_hastened_by_the_next_client) {
  open(0);
  kit_.apply(kit_.open_command("a"));
  kit_.apply(Close{.by = {SessionNumber(1), Epoch(2)}, .expiry_interval_seconds = 0});
  EXPECT_THAT(kit_.apply(kit_.open_command("a")), ElementsAre("ended 1", "fence epoch 1"));
  kit_.apply(Fenced{{SessionNumber(2), Epoch(3)}, Epoch(1), /*said_goodbye=*/true});
  EXPECT_THAT(kit_.pass(std::chrono::seconds(10)), IsEmpty());
}

TEST_F(WillTest, of_a_former_owner_that_says_nothing_goes_out_when_it_is_lost) {
  open(0);
  kit_.apply(kit_.open_command("a"));
  kit_.apply(Close{.by = {SessionNumber(1), Epoch(2)}, .expiry_interval_seconds = 0});
  EXPECT_THAT(kit_.pass(std::chrono::seconds(6)), IsEmpty());
  EXPECT_THAT(kit_.apply(records::OwnerLost{records::Attachment(1)}),
              ElementsAre("ended 1", "will 1 due"));
}

// MQTT-3.1.3-9.
TEST_F(WillTest, of_a_connection_that_is_taken_over_does_not_go_out_before_its_delay) {
  open(5);
  kit_.apply(kit_.open_command("a"));
  EXPECT_THAT(kit_.apply(Fenced{{SessionNumber(1), Epoch(2)}, Epoch(1)}),
              ElementsAre("opened 1 epoch 2 present"));
}

TEST_F(WillTest, is_due_when_the_process_is_lost) {
  open(0);
  EXPECT_THAT(kit_.apply(records::OwnerLost{records::Attachment(1)}), ElementsAre("will 1 due"));
}

TEST_F(WillTest, can_be_replaced_and_removed) {
  const Owned by = open(0);
  kit_.apply(records::WillSet{by, records::Will{record({"w", "other"}), 0}});
  kit_.apply(records::WillSet{by, std::nullopt});
  EXPECT_THAT(kit_.apply(Close{.by = by, .keeps_will = true}), IsEmpty());
}

// P-30
TEST_F(WillTest, that_is_parked_lets_its_client_in_and_stays_in_the_outbox) {
  const ShardId lost(9);
  const LaneSequence first(1);
  kit_.apply(Close{.by = open(0), .keeps_will = true});
  kit_.apply(kit_.open_command("a"));
  fire(1);
  kit_.flush();
  const OutboxDone park{lost, LaneSequence(5), true};
  EXPECT_THAT(kit_.apply(park), ElementsAre("parked for shard 9 to 1", "opened 1 epoch 2 present"));
  for (int round = 0; round < 2; ++round) {
    const Outboxes& outboxes = kit_.shard().outboxes();
    EXPECT_TRUE(outboxes.waits(lost, first));
    EXPECT_FALSE(outboxes.is_awaited(lost, first));
    EXPECT_THAT(kit_.apply(park), ElementsAre("parked for shard 9 to 1"));
    EXPECT_EQ(outboxes.parked_bytes(), record({"w", "gone"}).size());
    kit_.flush();
    kit_.restart();
  }
  EXPECT_THAT(kit_.apply(OutboxDone{lost, first}), IsEmpty());
  EXPECT_EQ(kit_.shard().outboxes().parked_bytes(), 0U);
}

TEST_F(WillTest, waits_for_no_receipt_of_a_lost_shard_also_after_a_reload) {
  const records::Will retained{record({.topic = "w", .payload = "gone", .retain = true}), 0};
  kit_.apply(Close{.by = kit_.open("a", {.will = retained}), .keeps_will = true});
  kit_.apply(WillFire{SessionNumber(1),
                      WillNumber(1),
                      {.retained = ShardId(9), .is_ordered = true, .is_versioned = true}});
  kit_.apply(OutboxDone{ShardId(9), LaneSequence(1)});
  kit_.flush();
  kit_.restart();
  EXPECT_TRUE(kit_.shard().wills().await_receipts_of(ShardId(9)));
  kit_.apply(OutboxDone{ShardId(9), LaneSequence(1), true});
  EXPECT_EQ(kit_.shard().wills().bytes(), 0U);
}

}  // namespace
}  // namespace godwit::shard
