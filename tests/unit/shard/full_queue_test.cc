// These tests check queues that refuse, dead letters, and Requeue.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/shard/maintenance/change_mode.h"
#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::AckKind;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

class FullQueueTest : public testing::Test {
 protected:
  static constexpr records::QueueChoices kRefuses{
      .is_counted = true, .refuses = true, .takes_nothing = true};
  static constexpr records::QueueChoices kWrites{
      .is_counted = true, .dead_letters = true, .takes_nothing = true};

  FullQueueTest() { kit_.attach(); }

  void open(records::QueueChoices choices, std::uint32_t limit, const std::string& user = "") {
    kit_.apply(records::Close{by_});
    by_ = kit_.open("a", {.user_name = user,
                          .queue_messages_max = limit,
                          .queue_bytes_max = 1U << 30U,
                          .choices = choices});
    subscribe("t");
  }
  std::vector<std::string> subscribe(const std::string& filter) {
    return kit_.apply(records::Subscribe{by_, {{filter, {.qos = mqtt::Qos::kAtLeastOnce}}}});
  }
  std::vector<std::string> publish(std::size_t count, const Said& said = {"t", "x"}) {
    return kit_.publish(std::vector<Said>(count, said));
  }
  std::vector<std::string> clear(std::uint32_t count) {
    return kit_.apply(records::Purge{by_, false, session().row.next_sequence, count});
  }
  std::vector<std::string> end() {
    return kit_.apply({records::Close{by_}, records::Purge{by_, true}});
  }
  void reload() {
    kit_.flush();
    kit_.restart();
  }
  DurableSession& session() { return *kit_.shard().sessions().find(by_.session); }
  // Publishes the waiting letters to nobody, and returns their topics.
  std::vector<std::string> fire() {
    std::vector<std::string> topics;
    std::vector<records::Command> commands;
    for (const auto& [number, will] : kit_.shard().wills().all()) {
      BigEndianReader reader(as_bytes(will.message));
      topics.emplace_back(records::take_record(reader).value().topic.text());
      commands.emplace_back(records::WillFire{.will = number});
    }
    kit_.apply(std::move(commands));
    return topics;
  }

  const Said slice_{.topic = "t",
                    .payload = std::string(kLetterSliceBytes, 'x'),
                    .lifetime = std::chrono::milliseconds(1)};
  ShardKit kit_;
  records::Owned by_;
};

TEST_F(FullQueueTest, refuses_from_nine_tenths_to_three_quarters_and_takes_what_is_under_way) {
  open(kRefuses, 20);
  EXPECT_THAT(publish(17), IsEmpty());
  EXPECT_THAT(publish(1), ElementsAre("full +t"));
  reload();
  EXPECT_THAT(publish(12), IsEmpty());
  EXPECT_EQ(session().queue.size(), 30U);
  EXPECT_THAT(clear(15), IsEmpty());
  EXPECT_THAT(clear(1), ElementsAre("full -t"));
}

TEST_F(FullQueueTest, the_refusal_follows_filters_limits_and_the_end_of_the_session) {
  open(kRefuses, 1);
  publish(1);
  EXPECT_THAT(subscribe("u"), ElementsAre("route +u", "full +u"));
  EXPECT_THAT(subscribe("$share/g/v"), ElementsAre("route +$share/g/v"));
  EXPECT_THAT(kit_.apply(records::Unsubscribe{by_, {"u"}}), ElementsAre("route -u", "full -u"));
  open(kRefuses, 10);
  EXPECT_THAT(publish(8), ElementsAre("full +t"));
  EXPECT_THAT(end(), Contains("full -t"));
}

TEST_F(FullQueueTest, only_letters_that_nobody_could_refuse_stop_at_the_limit) {
  open(kRefuses, 1);
  subscribe("$dead/#");
  publish(3, {"$dead/expired/t", "x"});
  publish(1, {.topic = "$dead/rejected/t", .publisher = 7});
  EXPECT_EQ(session().queue.size(), 2U);
  EXPECT_EQ(session().row.dropped, 2U);
}

TEST_F(FullQueueTest, a_letter_makes_no_letter_and_neither_does_the_longest_topic) {
  open(kWrites, 1);
  subscribe("$dead/#");
  subscribe("+");
  kit_.publish({{"$dead/expired/t"}, {std::string(UINT16_MAX, 'a')}, {"t"}, {"t"}});
  reload();
  EXPECT_THAT(fire(), ElementsAre("$dead/queue_full/t"));
  EXPECT_EQ(session().row.dropped, 2U);
  EXPECT_EQ(session().row.dead_lettered, 1U);
}

TEST_F(FullQueueTest, letters_hold_their_large_payloads_up_to_the_bound) {
  open(kWrites, 1);
  Bytes ref;
  records::append_ref(ref, {.size = kLetterBytesMax, .number = 1});
  kit_.publish_records(
      std::string(records::shared_record(
          {.topic = mqtt::TopicName::from_checked("t"), .payload = ref, .is_ref = true})),
      1);
  publish(2);
  reload();
  EXPECT_EQ(session().row.dropped, 1U);
  EXPECT_FALSE(kit_.shard().payloads().empty());
  EXPECT_THAT(fire(), ElementsAre("$dead/queue_full/t"));
  EXPECT_TRUE(kit_.shard().payloads().empty());
  EXPECT_EQ(kit_.shard().wills().letter_bytes(), 0U);
}

TEST_F(FullQueueTest, clearing_and_ending_wait_for_the_letters_under_way) {
  open(kWrites, 9);
  publish(3, slice_);
  clear(3);
  end();
  EXPECT_EQ(kit_.shard().next_deadline(), std::nullopt);
  reload();
  EXPECT_THAT(fire(), ElementsAre("$dead/cleared/t"));
  EXPECT_THAT(fire(), ElementsAre("$dead/session_ended/t"));
  EXPECT_THAT(fire(), ElementsAre("$dead/session_ended/t"));
  EXPECT_EQ(kit_.shard().sessions().find(by_.session), nullptr);
}

TEST_F(FullQueueTest, expiry_waits_for_them_too_and_goes_on_after_a_restart) {
  open(kWrites, 9);
  kit_.publish({slice_, slice_, {"t", "fresh"}});
  open({.is_counted = true, .dead_letters = true}, 9);
  reload();
  EXPECT_THAT(fire(), ElementsAre("$dead/expired/t"));
  EXPECT_THAT(fire(), ElementsAre("$dead/expired/t"));
  EXPECT_EQ(session().window.size(), 1U);
}

TEST_F(FullQueueTest, each_way_out_of_the_window_has_its_counter) {
  open({.is_counted = true, .dead_letters = true}, 9);
  publish(4);
  std::uint16_t id = 0;
  for (const AckKind kind :
       {AckKind::kPuback, AckKind::kPubackRefused, AckKind::kTooLarge, AckKind::kDenied}) {
    const records::Acks acks{by_, {{kind, mqtt::PacketId(++id)}}};
    kit_.apply({acks, acks});
  }
  reload();
  EXPECT_TRUE(session().window.empty());
  EXPECT_EQ(session().row.rejected, 1U);
  EXPECT_EQ(session().row.dropped, 1U);
  EXPECT_THAT(fire(), ElementsAre("$dead/too_large/t"));
}

TEST_F(FullQueueTest, a_requeue_is_taken_once_and_pushes_nothing_out) {
  open(kWrites, 2);
  const auto requeue = [&](std::uint64_t after, std::uint64_t mark, std::string message) {
    kit_.apply(records::Requeue{by_.session, after, mark, std::move(message)});
    reload();
    return session().row.requeued;
  };
  EXPECT_EQ(requeue(0, 5, "no record"), 0U);
  EXPECT_EQ(requeue(0, 5, record({"u"})), 5U);
  EXPECT_EQ(requeue(0, 5, record({"u"})), 5U);
  EXPECT_EQ(requeue(5, 3, record({"u"})), 3U);
  EXPECT_EQ(requeue(3, 9, record({"u"})), 3U);
  EXPECT_EQ(session().queue.size(), 2U);
}

TEST_F(FullQueueTest, a_connector_outlasts_the_limit_of_expiry_and_is_removed_without_letters) {
  open(kWrites, 9, std::string(mqtt::kConnectorUser));
  subscribe("$connector/life/ab");
  publish(1);
  kit_.apply({records::Close{by_}, records::Attach{NodeId(2), ShardKit::lane(2), 1}});
  kit_.pass(std::chrono::seconds(2));
  reload();
  EXPECT_THAT(kit_.apply(release_entry(kit_.shard(), {}).commands),
              ElementsAre("route -$connector/life/ab"));
  EXPECT_THAT(end(), Contains("dropped 1 session ended"));
  EXPECT_THAT(fire(), IsEmpty());
  EXPECT_THAT(kit_.shard().sessions().connectors(), IsEmpty());
}

}  // namespace
}  // namespace godwit::shard
