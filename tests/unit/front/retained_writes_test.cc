#include "broker/front/common/writes/retained_writes.h"

#include <gtest/gtest.h>

namespace godwit::front {
namespace {

class TopicWaysTest : public testing::Test {
 protected:
  bool enters(std::uint16_t thread, std::optional<ShardId> through = {}) {
    return ways_.enter(1, {ThreadIndex(thread), through}) != TopicWays::Entry::kWaits;
  }
  void drain() { ways_.drained(ways_.mark()); }

  TopicWays ways_;
};

TEST_F(TopicWaysTest, keep_topics_apart_and_forget_them_after_a_drain) {
  EXPECT_EQ(ways_.enter(1, {ThreadIndex(0)}), TopicWays::Entry::kFirst);
  EXPECT_EQ(ways_.enter(1, {ThreadIndex(0)}), TopicWays::Entry::kFollows);
  EXPECT_EQ(ways_.enter(2, {ThreadIndex(1)}), TopicWays::Entry::kFirst);
  drain();
  EXPECT_EQ(ways_.enter(1, {ThreadIndex(1)}), TopicWays::Entry::kFirst);
}

TEST_F(TopicWaysTest, change_only_after_a_drain_that_began_behind_the_last_write) {
  const std::uint64_t early = ways_.mark();
  EXPECT_TRUE(enters(0));
  ways_.drained(early);
  EXPECT_FALSE(enters(0, ShardId(0)));
  drain();
  EXPECT_TRUE(enters(0, ShardId(0)));
}

TEST_F(TopicWaysTest, take_turns_in_the_order_of_their_arrival) {
  EXPECT_TRUE(enters(0));
  EXPECT_FALSE(enters(1));
  EXPECT_FALSE(enters(2));
  EXPECT_FALSE(enters(0));
  drain();
  EXPECT_FALSE(enters(2));
  EXPECT_TRUE(enters(1));
  EXPECT_TRUE(enters(1));  // It keeps the topic for one drain.
  drain();
  EXPECT_FALSE(enters(1));
  EXPECT_FALSE(enters(0));
  EXPECT_TRUE(enters(2));
}

TEST_F(TopicWaysTest, add_the_receivers_of_earlier_messages_until_those_are_drained) {
  const std::vector former{routing::Destination::of(ThreadIndex(1)),
                           routing::Destination::of(ShardId(2))};
  std::vector<routing::Destination> to = former;
  ASSERT_TRUE(enters(0));
  EXPECT_FALSE(ways_.widen(1, ThreadIndex(0), to));
  const std::uint64_t mark = ways_.mark();
  ASSERT_TRUE(enters(0));
  to.pop_back();
  EXPECT_TRUE(ways_.widen(1, ThreadIndex(0), to));
  EXPECT_TRUE(to == former);
  ways_.drained(mark);
  to.resize(1);
  EXPECT_FALSE(ways_.widen(1, ThreadIndex(0), to));
}

class UnstoredValuesTest : public testing::Test {
 protected:
  // Returns the numbers of the stamps.
  std::string listed(std::uint64_t topic, std::optional<std::uint64_t> except_writer = {}) const {
    std::string numbers;
    for (const records::Stamp stamp : records::stamps_in(values_.of(topic, except_writer))) {
      numbers += std::to_string(stamp.number);
    }
    return numbers;
  }

  UnstoredValues values_;
};

TEST_F(UnstoredValuesTest, are_the_last_of_each_writer_until_they_are_stored) {
  values_.add(1, {10, 1});
  values_.add(1, {10, 3});
  values_.add(1, {20, 2});
  values_.settle(1, {10, 2});
  values_.settle(2, {10, 9});
  EXPECT_EQ(listed(1), "32");
  EXPECT_EQ(listed(1, 20U), "3");
  values_.settle(1, {10, 3});
  EXPECT_EQ(listed(1), "2");
}

TEST_F(UnstoredValuesTest, are_bounded_to_the_latest_writers) {
  for (std::uint64_t writer = 0; writer <= UnstoredValues::kWritersMax; ++writer) {
    values_.add(1, {writer, writer == 0 ? 1U : 2U});
  }
  EXPECT_EQ(listed(1), std::string(UnstoredValues::kWritersMax, '2'));
}

TEST_F(UnstoredValuesTest, are_bounded_to_the_latest_topics) {
  const std::uint64_t oldest = UnstoredValues::kTopicsMax;
  for (std::uint64_t topic = 0; topic <= 2 * oldest; ++topic) {
    values_.add(topic, {10, 1});
  }
  EXPECT_EQ(listed(oldest - 1), "");
  EXPECT_EQ(listed(oldest), "1");
  values_.add(oldest, {20, 2});
  EXPECT_EQ(listed(oldest), "12");
  values_.settle(oldest + 1, {10, 1});
  EXPECT_EQ(listed(oldest + 1), "");
}

}  // namespace
}  // namespace godwit::front
