// Cutoffs (P-27), versions (P-10), superseded values (P-28) and the limits of a shared group.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/shard/maintenance/change_mode.h"
#include "broker/shard/maintenance/split.h"
#include "broker/shard/state/retained/superseded.h"
#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::LaneSequence;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

class Level4Test : public testing::Test {
 protected:
  Level4Test() { kit_.set_level_4(true); }

  void reload() {
    kit_.flush();
    kit_.restart();
  }
  records::Owned subscriber() {
    const records::Owned by = kit_.open("a");
    kit_.apply(records::Subscribe{
        by, {{"#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
    return by;
  }
  DurableSession& session_of(records::Owned by) {
    return *kit_.shard().sessions().find(by.session);
  }

  ShardKit kit_{std::size_t{4} << 20U, kShard, true};
  records::Attachment attachment_ = kit_.attach();
};

TEST_F(Level4Test, a_dropped_value_at_qos_0_hides_no_retained_one) {
  const records::Owned by = kit_.open("a", {.receive_maximum = 1,
                                            .queue_messages_max = 2,
                                            .choices = {.qos0 = records::QueuedQos0::kAll}});
  kit_.apply(
      records::Subscribe{by, {{"#", {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  kit_.publish({{"sent", "x"}, {"queued", "x"}});
  const std::string live = record({"t", "new", mqtt::Qos::kAtMostOnce, true});
  kit_.publish_records(std::string(std::string_view(records::for_queues(live))), 1);
  ASSERT_EQ(session_of(by).row.qos0_dropped, 1U);
  kit_.apply(records::RetainedBatch{by, "#", record({.topic = "t", .payload = "new"}), true});
  EXPECT_EQ(session_of(by).queue.size(), 2U);
}

// The session has a running read and a full window, and a retained value is denied to it.
class DeniedValue : public Level4Test {
 protected:
  void deny(bool hides_nothing) {
    subscribe("t");
    kit_.publish({{"t", "sent"}});
    kit_.flush();
    const records::PublishBatch batch{ShardKit::lane(), LaneSequence(2),
                                      record({"t", "value", mqtt::Qos::kAtLeastOnce, true})};
    kit_.apply_bytes(records::encode(records::Entry{.commands = {batch},
                                                    .denials = {{"t", {by_.session}}},
                                                    .denials_hide_nothing = hides_nothing}));
    ASSERT_EQ(session_of(by_).queue.size(), 0U);
  }
  void subscribe(const std::string& filter) {
    kit_.apply(records::Subscribe{
        by_, {{filter, {.qos = mqtt::Qos::kAtLeastOnce, .retained_pending = true}}}});
  }
  std::size_t queued_by_a_new_read() {
    subscribe("#");
    kit_.apply(records::RetainedBatch{by_, "#", record({.topic = "t", .payload = "value"}), true});
    return session_of(by_).queue.size();
  }

  records::Owned by_ = kit_.open("a", {.receive_maximum = 1});
};

TEST_F(DeniedValue, reaches_a_later_subscription) {
  deny(true);
  EXPECT_EQ(queued_by_a_new_read(), 1U);
}

TEST_F(DeniedValue, stays_hidden_below_level_4_also_on_a_replica_that_has_restarted) {
  deny(false);
  reload();
  EXPECT_EQ(queued_by_a_new_read(), 0U);
}

TEST(ModeChanges, leave_a_keeper_barred_in_a_cluster) {
  ShardKit kit;
  kit.attach();
  for (const char* client : {"$amqp/$kept/ann/queue/t", "worker"}) {
    kit.apply(
        records::Subscribe{kit.open(client), {{"$share/g/t", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  }
  GroupSet wanted;
  std::vector<bool> barred;
  for (const auto& command : first_entry(kit.shard(), {.to_cluster = true}, wanted).commands) {
    barred.push_back(std::get<records::Subscribe>(command).subscriptions.front().options.is_barred);
  }
  EXPECT_THAT(barred, testing::UnorderedElementsAre(true, false));
}

class ShardCutoffs : public Level4Test {
 protected:
  const records::CutoffTable& cutoffs() { return kit_.shard().lanes().cutoffs(); }
  void cut_off(NodeId node) {
    const records::Cutoff cutoff{node, ShardId(9), records::Epoch(7)};
    kit_.apply_bytes(records::encode(records::Entry{.is_level_4 = true, .cutoffs = {cutoff}}));
  }

  records::PublishBatch batch_{ShardKit::lane(), LaneSequence(1), record({"t", "x"})};
};

TEST_F(ShardCutoffs, cover_the_connections_of_an_ended_attachment_and_no_later_ones) {
  const records::Owned before = kit_.open("a");
  EXPECT_THAT(kit_.apply(records::OwnerLost{attachment_}), Contains("cutoff for node 1"));
  kit_.attach();
  const records::Owned later = kit_.open("b");
  EXPECT_TRUE(cutoffs().find(NodeId(1), kShard).covers({.epoch = before.epoch}));
  EXPECT_FALSE(cutoffs().find(NodeId(1), kShard).covers({.epoch = later.epoch}));
  kit_.attach(1, 2);
  EXPECT_TRUE(cutoffs().find(NodeId(1), kShard).covers({.epoch = later.epoch}));
}

TEST_F(ShardCutoffs, are_not_raised_by_an_entry_below_level_4) {
  kit_.set_level_4(false);
  kit_.apply(records::OwnerLost{kit_.attach(1, 2)});
  EXPECT_THAT(cutoffs().nodes(), IsEmpty());
}

TEST_F(ShardCutoffs, refuse_a_stale_batch_or_slice_also_after_a_reload) {
  const records::Owned by = subscriber();
  cut_off(NodeId(1));
  for (int round = 0; round < 2; ++round) {
    EXPECT_THAT(kit_.apply(batch_), ElementsAre("lane misses cutoffs at 1"));
    EXPECT_THAT(kit_.apply(records::PublishSlice{batch_, {}, {by.session}, false}), IsEmpty());
    EXPECT_THAT(kit_.apply(records::PublishSlice{batch_, {}, {by.session}, true}),
                ElementsAre("lane misses cutoffs at 1"));
    reload();
  }
  batch_.cutoffs_sum = 7;
  EXPECT_THAT(kit_.apply(batch_), ElementsAre("taken 1", "deliver 1 id 1 t:x q1"));
}

TEST_F(ShardCutoffs, spare_the_lanes_of_other_nodes_and_of_shards) {
  cut_off(NodeId(2));
  cut_off(NodeId());  // The row of a shard's lane has this node.
  EXPECT_THAT(kit_.apply(batch_), ElementsAre("taken 1"));
  batch_.lane = records::lane_of(ShardId(9));
  EXPECT_THAT(kit_.apply(batch_), ElementsAre("taken 1"));
  batch_.first = LaneSequence(2);
  EXPECT_THAT(kit_.apply(batch_), ElementsAre("taken 2"));
}

TEST_F(ShardCutoffs, end_with_the_last_entry_of_a_mode) {
  kit_.apply(records::Enrolment{NodeId(1)});
  cut_off(NodeId(1));
  cut_off(NodeId(2));
  reload();
  ASSERT_EQ(cutoffs().nodes().size(), 2U);
  kit_.apply_bytes(records::encode(last_entry(kit_.shard(), {})));
  EXPECT_THAT(cutoffs().nodes(), IsEmpty());
  reload();
  EXPECT_THAT(cutoffs().nodes(), IsEmpty());
}

class ShardVersions : public Level4Test {
 protected:
  static std::string value(std::string_view payload, std::uint64_t version = 0) {
    return std::string(records::shared_record({.topic = mqtt::TopicName::from_checked("t"),
                                               .payload = as_bytes(payload),
                                               .retain = true,
                                               .version = version}));
  }
  std::string last_for(ShardId to) {
    const Outboxes& outboxes = kit_.shard().outboxes();
    const records::OutboxRow* row = outboxes.find(to, outboxes.last(to));
    return row == nullptr ? std::string() : row->message;
  }
  // Returns the live copy.
  std::string write(std::string_view payload, bool is_versioned = true) {
    const records::Destinations to{.shards = {ShardId(9)}, .is_versioned = is_versioned};
    kit_.publish_records(std::string(records::with_itinerary(value(payload), to)), 1);
    return last_for(ShardId(9));
  }
};

TEST_F(ShardVersions, go_on_after_a_reload_and_a_split) {
  EXPECT_EQ(write("x"), value("x", 1));
  reload();
  EXPECT_EQ(write(""), value("", 2));
  kit_.apply(records::OutboxDone{ShardId(9), LaneSequence(2)});
  kit_.apply_bytes(records::encode(last_entry(kit_.shard(), {})));
  kit_.flush();
  ASSERT_TRUE(split_shard(kit_.damage(), kShard, {.former_count = 16, .count = 32}));
  for (const ShardId id : {kShard, ShardId(19)}) {
    Shard part(ShardSetup{.shard = id, .generation = kSplitGeneration}, kit_.store());
    ASSERT_TRUE(part.load());
    EXPECT_EQ(part.last_version(), 2U);
  }
}

TEST_F(ShardVersions, are_not_given_to_an_itinerary_of_level_3) {
  EXPECT_EQ(write("x", false), value("x"));
  EXPECT_THAT(kit_.retained(), ElementsAre("t:x"));
  EXPECT_EQ(kit_.shard().last_version(), 0U);
}

TEST_F(ShardVersions, let_a_live_value_hide_a_kept_one_unless_that_is_newer) {
  const records::Owned by = subscriber();
  kit_.publish_records(value("live", 2), 1);
  reload();
  const std::string kept = value("older", 1) + value("live", 2) + value("newer", 3);
  EXPECT_THAT(kit_.apply(records::RetainedBatch{by, "#", kept, true}),
              ElementsAre("deliver 1 id 2 t:newer q1 retain"));
}

TEST_F(ShardVersions, leave_a_restored_exchange_one_receipt_for_all_its_copies) {
  const records::Owned by = kit_.open("a");
  const records::Destinations to{.shards = {ShardId(8), ShardId(9)},
                                 .retained = kShard,
                                 .is_ordered = true,
                                 .is_versioned = true};
  kit_.apply(records::Qos2Receive{by, mqtt::PacketId(1), value("x"), to});
  kit_.apply(records::PublishBatch{records::lane_of(kShard), LaneSequence(1), last_for(kShard)});
  kit_.apply(records::OutboxDone{kShard, LaneSequence(1)});
  ASSERT_EQ(kit_.shard().outboxes().lasts().size(), 2U);
  forget_receipts(kit_.shard());
  EXPECT_EQ(session_of(by).received_qos2.at(mqtt::PacketId(1)).waiting, 1U);
}

class SupersededValues : public Level4Test {
 protected:
  bool keeps(std::string_view topic, records::Stamp stamp, ByteView supersedes = {}) {
    const records::MessageRecord message{
        .topic = mqtt::TopicName::from_checked(topic),
        .payload = as_bytes(supersedes.empty() ? topic : std::string_view()),
        .retain = true,
        .to_retain = true,
        .stamp = stamp,
        .supersedes = supersedes};
    return !kit_.publish_records(std::string(records::shared_record(message)), 1).empty();
  }
  void remove_after(records::Stamp seen) {
    Bytes named;
    records::append_stamp(named, seen);
    EXPECT_TRUE(keeps("t", {}, named));
  }
};

TEST_F(SupersededValues, are_dropped_up_to_the_named_stamp_of_their_writer_and_topic) {
  remove_after({1, 3});
  remove_after({1, 2});
  reload();
  EXPECT_TRUE(keeps("u", {1, 1}));
  EXPECT_FALSE(keeps("t", {1, 2}));
  EXPECT_THAT(kit_.retained(), ElementsAre("u:u"));
  EXPECT_TRUE(keeps("t", {2, 1}));
  EXPECT_FALSE(keeps("t", {1, 3}));
  remove_after({1, 4});
  EXPECT_TRUE(keeps("t", {1, 5}));
}

TEST_F(SupersededValues, are_forgotten_beyond_their_count_and_age) {
  for (std::uint64_t writer = 1; writer <= kSupersededMax + 1; ++writer) {
    remove_after({writer, 1});
  }
  EXPECT_TRUE(keeps("t", {1, 1}));
  EXPECT_FALSE(keeps("t", {2, 1}));
  kit_.pass(kSupersededAgeMax);
  remove_after({1, 2});
  EXPECT_TRUE(keeps("t", {3, 1}));
}

class GroupQueueLimits : public Level4Test {
 protected:
  records::Owned join(const std::string& client, std::uint32_t messages, std::uint64_t bytes) {
    const records::Owned by =
        kit_.open(client, {.queue_messages_max = messages, .queue_bytes_max = bytes});
    const records::SubscriptionRecord options{.qos = mqtt::Qos::kAtLeastOnce, .group = place_};
    kit_.apply(records::Subscribe{by, {{filter_, options}}});
    return by;
  }
  void leave(records::Owned by) { kit_.apply(records::Unsubscribe{by, std::vector(1, filter_)}); }
  std::vector<std::uint64_t> limits() {
    const DurableSession* group =
        kit_.shard().sessions().find(TenantId(0), records::client_id_of(place_.id));
    return {group->row.queue_messages_max, group->row.queue_bytes_max};
  }

  const std::string filter_ = "$share/g/t";
  const records::GroupPlace place_{records::GroupId(0x103), kShard};
};

TEST_F(GroupQueueLimits, are_the_largest_of_the_present_members) {
  const records::Owned many = join("many", 50, 1000);
  const records::Owned large = join("large", 5, 9000);
  join("small", 1, 100);
  EXPECT_THAT(limits(), ElementsAre(50U, 9000U));
  leave(many);
  EXPECT_THAT(limits(), ElementsAre(5U, 9000U));
  reload();
  leave(large);
  EXPECT_THAT(limits(), ElementsAre(1U, 100U));
}

TEST_F(GroupQueueLimits, are_those_of_the_last_report_below_level_4_and_outlast_the_rise) {
  kit_.set_level_4(false);
  join("first", 50, 9000);
  join("second", 5, 1000);
  EXPECT_THAT(limits(), ElementsAre(5U, 1000U));
  kit_.set_level_4(true);
  join("third", 1, 100);
  EXPECT_THAT(limits(), ElementsAre(5U, 1000U));
}

}  // namespace
}  // namespace godwit::shard
