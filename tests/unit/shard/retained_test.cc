// These tests cover a topic's retained message and how a persistent session gets it (P-10).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "broker/shard/maintenance/change_mode.h"
#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::Close;
using records::Owned;
using records::RetainedBatch;
using records::Subscribe;
using testing::ElementsAre;
using testing::IsEmpty;

class RetainedTest : public testing::Test {
 protected:
  RetainedTest() {
    kit_.attach();
    by_ = kit_.open("a");
    kit_.apply(Subscribe{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce, .identifier = 5}}}});
  }

  static Said kept(const std::string& topic, const std::string& payload) {
    return {.topic = topic, .payload = payload, .retain = true, .to_retain = true};
  }
  std::vector<std::string> give(const std::string& filter) {
    return kit_.apply(RetainedBatch{
        by_, filter, record(kept("t/1", "x")) + record({"t/2", "y", mqtt::Qos::kAtMostOnce}),
        true});
  }

  ShardKit kit_;
  Owned by_;
};

TEST_F(RetainedTest, is_the_newest_of_its_topic_and_for_no_subscriber) {
  EXPECT_THAT(kit_.publish({kept("t/1", "old"), kept("t/2", "x"), kept("t/1", "new")}), IsEmpty());
  EXPECT_THAT(kit_.retained(), ElementsAre("t/1:new", "t/2:x"));
}

// P-10: otherwise the fronts of other nodes do not see the retained message.
TEST_F(RetainedTest, is_told_if_there_are_several_nodes) {
  ShardKit one_of_several(std::size_t{4} << 20U, kShard, true);
  one_of_several.attach();
  EXPECT_THAT(one_of_several.apply(
                  records::PublishBatch{ShardKit::lane(), records::LaneSequence(1),
                                        record(kept("t/1", "x")) + record(kept("t/1", ""))}),
              ElementsAre("kept t/1:x", "kept t/1:", "taken 2"));
}

// Otherwise a client that sends each message to a new topic would fill the disk.
TEST_F(RetainedTest, goes_from_the_disk_when_it_has_expired_and_others_come) {
  for (int round = 0; round < 20; ++round) {
    for (int number = 0; number < 10; ++number) {
      Said said = kept("t/" + std::to_string(round) + "/" + std::to_string(number), "x");
      said.lifetime = std::chrono::seconds(number == 0 ? 1000 : 1);
      kit_.publish({said});
    }
    kit_.flush();
    kit_.pass(std::chrono::seconds(1));
  }
  EXPECT_LE(kit_.rows(storage::Table::kRetained), 20U + 2U * 10U);
  EXPECT_EQ(kit_.error(), "");
  kit_.restart();
  const auto left = kit_.retained();
  EXPECT_EQ(std::ranges::count_if(left, [](const auto& one) { return one.ends_with("/0:x"); }), 20);
}

// MQTT-3.3.1-6.
TEST_F(RetainedTest, is_removed_by_an_empty_payload) {
  kit_.publish({kept("t/1", "x"), kept("t/2", "x")});
  kit_.publish({kept("t/1", "")});
  EXPECT_THAT(kit_.retained(), ElementsAre("t/2:x"));
  kit_.flush();
  kit_.publish({kept("t/2", "")});
  EXPECT_THAT(kit_.retained(), IsEmpty());
}

// E-076.
TEST_F(RetainedTest, is_removed_by_one_that_lives_no_longer_than_now) {
  kit_.publish({kept("t/1", "x")});
  Said over = kept("t/1", "y");
  over.lifetime = std::chrono::milliseconds(0);
  kit_.publish({over});
  EXPECT_THAT(kit_.retained(), IsEmpty());
}

TEST_F(RetainedTest, survives_a_restart_whether_it_was_written_or_not) {
  kit_.publish({kept("t/1", "old"), kept("t/2", "x")});
  kit_.flush();
  kit_.publish({kept("t/1", "new")});
  EXPECT_THAT(kit_.retained(), ElementsAre("t/1:new", "t/2:x"));
  kit_.restart();
  EXPECT_THAT(kit_.retained(), ElementsAre("t/1:new", "t/2:x"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.retained(), ElementsAre("t/1:new", "t/2:x"));
}

// P-3: the flag `to_retain` is set only for the shard that stores the message.
TEST_F(RetainedTest, of_a_qos_2_publish_goes_to_the_shard_of_its_topic) {
  const std::string message = record({"t/1", "x", mqtt::Qos::kExactlyOnce, true});
  EXPECT_THAT(
      kit_.apply(records::Qos2Receive{
          by_, mqtt::PacketId(5), message, {{kShard, ShardId(9)}, {}, ShardId(9)}}),
      ElementsAre("to shard 9 at 1", "to shard 9 at 2", "pubrec 5", "deliver 1 id 1 t/1:x q1 #5"));
  const auto is_to_retain = [&](std::uint64_t sequence) {
    const records::OutboxRow* row =
        kit_.shard().outboxes().find(ShardId(9), records::LaneSequence(sequence));
    BigEndianReader reader(as_bytes(row->message));
    return records::take_record(reader).value().to_retain;
  };
  EXPECT_FALSE(is_to_retain(1));
  EXPECT_TRUE(is_to_retain(2));
  EXPECT_THAT(kit_.retained(), IsEmpty());
  kit_.apply(records::Qos2Receive{by_, mqtt::PacketId(6), message, {{}, {}, kShard}});
  EXPECT_THAT(kit_.retained(), ElementsAre("t/1:x"));
}

// P-24.
TEST_F(RetainedTest, is_passed_on_and_has_one_receipt_after_its_last_copy) {
  const records::Origin origin{ShardId(0), records::SessionNumber(7), mqtt::PacketId(5), {}};
  const std::string message(records::with_itinerary(
      record({"t/1", "x", mqtt::Qos::kExactlyOnce, true}), {{ShardId(0)}, {NodeId(1)}}, origin));
  kit_.apply(records::PublishBatch{ShardKit::lane(), records::LaneSequence(1), message});
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.retained(), ElementsAre("t/1:x"));
  EXPECT_TRUE(kit_.shard().outboxes().has_ordered());
  EXPECT_THAT(kit_.apply(records::OutboxDone{ShardId(0), records::LaneSequence(1)}), IsEmpty());
  EXPECT_THAT(kit_.apply(records::OutboxDone{NodeId(1), records::LaneSequence(1)}),
              ElementsAre("to shard 0 at 2"));
  EXPECT_TRUE(kit_.shard().outboxes().has_ordered());
}

TEST_F(RetainedTest, at_qos_2_waits_for_its_receipt_except_after_a_restore) {
  const records::Qos2Release release{by_, mqtt::PacketId(5)};
  EXPECT_THAT(kit_.apply(records::Qos2Receive{by_,
                                              release.packet_id,
                                              record({"t/1", "x", mqtt::Qos::kExactlyOnce, true}),
                                              {{kShard}, {}, ShardId(9), {}, true}}),
              ElementsAre("to shard 9 at 1", "pubrec 5"));
  kit_.apply(records::OutboxDone{ShardId(9), records::LaneSequence(1)});
  EXPECT_THAT(kit_.apply(release), IsEmpty());
  forget_receipts(kit_.shard());
  EXPECT_THAT(kit_.apply(release), ElementsAre("pubcomp 5"));
}

// MQTT-3.3.1-8. A message that is sent at QoS 0 does not go through a log.
TEST_F(RetainedTest, comes_to_a_session_as_its_subscription_says) {
  EXPECT_THAT(give("t/#"), ElementsAre("deliver 1 id 1 t/1:x q1 retain #5"));
}

TEST_F(RetainedTest, waits_for_a_session_that_is_away) {
  kit_.apply(Close{.by = by_});
  EXPECT_THAT(give("t/#"), IsEmpty());
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.apply(kit_.open_command("a")),
              ElementsAre("opened 1 epoch 2 present", "deliver 1 id 1 t/1:x q1 retain #5"));
}

// P-10: the value that came live is newer than the one that was read.
TEST_F(RetainedTest, does_not_follow_a_newer_one_of_its_topic) {
  kit_.apply(Subscribe{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  kit_.publish({{.topic = "t/1", .payload = "new", .retain = true}});
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/#", record(kept("t/1", "old")), false}), IsEmpty());
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/#", record(kept("t/2", "x")), true}),
              ElementsAre("deliver 1 id 2 t/2:x q1 retain"));
  // The read is over, and the next read begins after the live message.
  kit_.apply(Subscribe{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/#", record(kept("t/1", "new")), true}),
              ElementsAre("deliver 1 id 3 t/1:new q1 retain"));
}

// The list of live topics ends with its read, also on a replica that has restarted since.
TEST_F(RetainedTest, is_not_outdated_by_what_came_before_another_subscribe) {
  kit_.apply(Subscribe{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  kit_.publish({{.topic = "t/1", .payload = "new", .retain = true}});
  kit_.flush();
  kit_.apply(Subscribe{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/#", record(kept("t/1", "x")), false, 1}),
              ElementsAre("deliver 1 id 2 t/1:x q1 retain"));
}

// The front resends a batch that has no answer.
TEST_F(RetainedTest, is_taken_once_whoever_has_restarted) {
  const Subscribe reads{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}};
  kit_.flush();
  kit_.apply(reads);
  kit_.apply(RetainedBatch{by_, "t/#", {}, true, 1});
  kit_.apply(reads);
  kit_.flush();
  kit_.restart();
  kit_.apply(RetainedBatch{by_, "t/#", {}, true, 1});
  kit_.publish({{.topic = "t/1", .payload = "new", .retain = true}});
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/#", record(kept("t/1", "old")), true, 2}),
              IsEmpty());
}

// Each SUBSCRIBE brings its own copy (MQTT-3.8.4-4), whatever an earlier subscription has seen.
TEST_F(RetainedTest, is_outdated_only_by_what_came_since_its_subscribe) {
  kit_.apply(Subscribe{by_, {{"t/#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  kit_.publish({{.topic = "t/1", .payload = "x", .retain = true}});
  kit_.apply(Subscribe{by_, {{"t/1", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/1", record(kept("t/1", "x")), true}),
              ElementsAre("deliver 1 id 2 t/1:x q1 retain"));
}

TEST_F(RetainedTest, does_not_come_by_a_subscription_that_is_gone) {
  kit_.apply(records::Unsubscribe{by_, {"t/#"}});
  EXPECT_THAT(give("t/#"), IsEmpty());
  EXPECT_EQ(kit_.error(), "");
}

TEST_F(RetainedTest, that_cannot_be_read_stops_the_replica) {
  EXPECT_THAT(kit_.apply(RetainedBatch{by_, "t/#", "rubbish", true}), ElementsAre("error"));
}

}  // namespace
}  // namespace godwit::shard
