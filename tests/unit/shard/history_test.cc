// These tests check histories with their index, and delayed messages.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <random>

#include "broker/shard/maintenance/change_mode.h"
#include "broker/shard/maintenance/directory.h"
#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::HistoryAsk;
using testing::ElementsAre;
using testing::IsEmpty;

class HistoryTest : public testing::Test {
 protected:
  HistoryTest() { kit_.attach(); }

  void open(std::uint32_t messages_max, std::uint32_t keep_seconds = 86'400) {
    kit_.apply(records::Close{by_});
    by_ = kit_.open(
        "h",
        {.user_name = std::string(mqtt::kConnectorUser),
         .queue_messages_max = messages_max,
         .queue_bytes_max = 1U << 30U,
         .choices = {.is_counted = true, .takes_nothing = true, .keep_seconds = keep_seconds}});
    kit_.apply(records::Subscribe{by_, {{"#", {.qos = mqtt::Qos::kAtLeastOnce}}}});
  }
  void pass_and_settle(std::chrono::seconds time) {
    kit_.pass(time);
    while (kit_.shard().next_deadline().value_or(records::ShardTime::max()) <= kit_.time()) {
      kit_.pass({});
    }
  }
  records::HistorySlice scan(const HistoryAsk& ask) {
    HistoryScan scan = Directory(kit_.shard(), kit_.time()).scan(ask);
    records::HistorySlice slice = scan.run().value();
    work_ += scan.work();
    return slice;
  }
  records::HistorySlice bounds(records::ShardTime since = {}) {
    return scan({.client_id = "h", .since = since});
  }
  // Returns the sequences that match, in ascending order.
  std::vector<std::uint64_t> read(const std::string& filter, bool is_backward = false) {
    const records::HistorySlice all = bounds();
    HistoryAsk ask{.client_id = "h",
                   .kind = is_backward ? HistoryAsk::Kind::kBackward : HistoryAsk::Kind::kForward,
                   .sequence = is_backward ? all.end : all.first,
                   .filter = filter};
    std::vector<std::uint64_t> found;
    while (ask.sequence != (is_backward ? all.first : all.end)) {
      const records::HistorySlice slice = scan(ask);
      for (const auto& place : slice.places) {
        found.push_back(place.sequence);
      }
      CHECK(std::exchange(ask.sequence, slice.next) != slice.next);
    }
    if (is_backward) {
      std::ranges::reverse(found);
    }
    return found;
  }

  ShardKit kit_{std::size_t{16} << 10U};
  records::Owned by_;
  std::int64_t work_ = 0;
};

TEST_F(HistoryTest, finds_what_a_plain_list_has_over_flushes_restarts_and_trimming) {
  constexpr std::size_t kKept = 9'000;
  open(kKept);
  std::minstd_rand chance(1);  // NOLINT(cert-*): the test repeats.
  std::deque<std::pair<std::uint64_t, std::string>> kept;
  for (int round = 0; round < 120; ++round) {
    std::vector<Said> some(chance() % 2 == 0 ? chance() % 1'200 : 1);
    for (Said& one : some) {
      one.topic =
          fmt::format("{}/d{}/{}", chance() % 9 == 0 ? "b" : "a", chance() % 900, chance() % 3);
      kept.emplace_back(kept.empty() ? 1 : kept.back().first + 1, one.topic);
    }
    kit_.publish(some);
    kept.erase(kept.begin(),
               kept.end() - static_cast<std::ptrdiff_t>(std::min(kKept, kept.size())));
    const auto what = chance() % 3;
    what == 0 ? kit_.flush() : (what == 1 ? kit_.restart() : void());
    const std::string filter =
        std::array{"#", "a/d7/1", "+/d8/#", "b/+/2", "b/d9", "c/#", "a/d1/0/#"}.at(chance() % 7);
    std::vector<std::uint64_t> wanted;
    for (const auto& [sequence, topic] : kept) {
      if (mqtt::matches(mqtt::TopicFilter::from_checked(filter),
                        mqtt::TopicName::from_checked(topic))) {
        wanted.push_back(sequence);
      }
    }
    ASSERT_EQ(read(filter, round % 2 == 0), wanted) << "round " << round << ", " << filter;
  }
  EXPECT_GT(bounds().first, kSegmentMessages);
}

TEST_F(HistoryTest, passes_segments_without_the_topic_cheaply_in_both_directions) {
  open(1'000'000);
  std::vector<std::uint64_t> wanted;
  for (std::uint64_t segment = 0; segment < 72; ++segment) {
    std::vector<Said> all(kSegmentMessages, {"a/common", "x"});
    if (segment == 0 || segment == 65 || segment == 69) {  // One pass over the index sees 64.
      all.front().topic = "a/rare";
      wanted.push_back(1 + segment * kSegmentMessages);
    }
    kit_.publish(all);
  }
  kit_.flush();
  for (const bool is_backward : {false, true}) {
    work_ = 0;
    EXPECT_EQ(read("a/rare", is_backward), wanted);
    EXPECT_LT(work_, HistoryScan::kWorkMax + 64);
  }
}

TEST_F(HistoryTest, trims_by_age_and_by_a_lower_limit_in_slices_and_leaves_no_row) {
  open(1'000'000, 100);
  kit_.publish(std::vector<Said>(3 * kSegmentMessages, {"a/b", "x"}));
  const records::ShardTime first = kit_.time();
  kit_.flush();
  kit_.pass(std::chrono::seconds(50));
  kit_.publish({{"a/b", "y"}});
  EXPECT_EQ(bounds(first).next, 1U);
  EXPECT_EQ(bounds(kit_.time()).next, 3 * kSegmentMessages + 1);
  EXPECT_EQ(kit_.shard().next_deadline(), first + std::chrono::seconds(101));
  open(2 * kSegmentMessages, 100);
  EXPECT_LT(bounds().first, 10U);  // The kit's entries remove three messages each.
  pass_and_settle({});
  EXPECT_EQ(bounds().first, kSegmentMessages + 2);
  pass_and_settle(std::chrono::seconds(51));
  EXPECT_THAT(read("#"), ElementsAre(3 * kSegmentMessages + 1));
  EXPECT_EQ(bounds().trimmed, first);
  EXPECT_EQ(kit_.shard().sessions().queued().messages, 0);
  pass_and_settle(std::chrono::seconds(51));
  kit_.flush();
  EXPECT_EQ(kit_.rows(storage::Table::kQueue) + kit_.rows(storage::Table::kMessage), 0U);
}

TEST_F(HistoryTest, may_lack_messages_until_its_next_life_is_named) {
  const records::Subscribe::One life{std::string(mqtt::kLifeFilter) + "1", {}};
  open(1'000);
  kit_.apply(records::Subscribe{by_, {life}});
  EXPECT_EQ(bounds().restored, records::ShardTime());
  kit_.apply(new_lives_entry(kit_.shard()).commands);
  EXPECT_EQ(bounds().life, 0U);
  kit_.pass(std::chrono::seconds(50));
  kit_.apply(records::Subscribe{by_, {life}});
  const records::ShardTime named = kit_.time();
  kit_.pass(std::chrono::seconds(50));
  open(1'000);
  kit_.flush();
  kit_.restart();
  EXPECT_EQ(bounds().restored, named);
}

TEST_F(HistoryTest, leaves_no_row_when_it_is_removed) {
  open(1'000'000);
  kit_.publish(std::vector<Said>(2 * kSegmentMessages + 5, {"a/b", "x"}));
  kit_.flush();
  kit_.apply({records::Close{by_}, records::Purge{by_, true}});
  kit_.flush();
  kit_.restart();
  while (kit_.shard().next_deadline()) {
    kit_.pass({});
  }
  kit_.flush();
  EXPECT_EQ(kit_.rows(storage::Table::kQueue) + kit_.rows(storage::Table::kMessage), 0U);
}

TEST(TopicTerms, never_change_and_a_damaged_row_is_noticed) {
  EXPECT_THAT(terms_of(mqtt::TopicLevels("a/+/a/#")), ElementsAre(212'648'873U, 186'669'566U));
  EXPECT_EQ(terms_of(mqtt::TopicLevels("1/2/3/4/5/6/7/8/9")).size(), 8U);
  EXPECT_EQ(messages_with(1, as_bytes(std::string_view("\0\0\0\1\0\2\0", 7))), std::nullopt);
}

class DelayedTest : public testing::Test {
 protected:
  DelayedTest() { kit_.attach(); }

  void delay(std::uint32_t seconds, std::size_t count = 1) {
    const Bytes delay = records::Delay{.seconds = seconds, .client_id = "c"}.bytes();
    Bytes all;
    for (std::size_t left = count; left > 0; --left) {
      records::append_record(all, {.topic = mqtt::TopicName::from_checked("t"), .delay = delay});
    }
    kit_.publish_records(std::string(as_text(all)), count);
  }
  // Returns how many were due.
  std::size_t fire() {
    std::vector<records::Command> commands;
    for (const WillDue& due : kit_.shard().wills().due()) {
      commands.emplace_back(records::WillFire{.will = due.will});
    }
    const std::size_t count = commands.size();
    kit_.apply(std::move(commands));
    return count;
  }

  ShardKit kit_;
};

TEST_F(DelayedTest, are_due_in_slices_and_not_early_after_a_restart) {
  delay(10, Wills::kDelayedDueMax + 3);
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.pass(std::chrono::seconds(10)), IsEmpty());
  EXPECT_FALSE(kit_.shard().wills().has_any_of({}, "c"));
  kit_.pass(std::chrono::milliseconds(1));
  EXPECT_EQ(kit_.shard().next_deadline(), std::nullopt);
  EXPECT_EQ(fire(), Wills::kDelayedDueMax);
  EXPECT_EQ(fire(), 3U);
  EXPECT_EQ(kit_.shard().wills().delayed_use(), records::DelayedUse());
  delay(0);
  kit_.pass(std::chrono::milliseconds(1));
  EXPECT_EQ(fire(), 1U);
}

TEST_F(DelayedTest, can_be_cancelled_only_before_they_are_due) {
  delay(1);
  delay(100);
  kit_.pass(std::chrono::seconds(2));
  kit_.apply({records::WillFire{.will = records::WillNumber(1), .cancels = true},
              records::WillFire{.will = records::WillNumber(2), .cancels = true}});
  EXPECT_THAT(kit_.shard().wills().delayed(), IsEmpty());
  EXPECT_EQ(fire(), 1U);
}

}  // namespace
}  // namespace godwit::shard
