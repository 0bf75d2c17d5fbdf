#include "broker/node/connectors/letter_topics.h"

#include <gtest/gtest.h>

namespace godwit::node {
namespace {

class LetterTopicsTest : public testing::Test {
 protected:
  using Flow = records::LetterFlow;
  using Step = admin::LetterStep;

  std::optional<Step> look() { return topics_.look(facts_, now_ += std::chrono::seconds(5)); }
  void answer(Step expected, const admin::Outcome<bool>& outcome) {
    EXPECT_EQ(look(), expected);
    EXPECT_EQ(topics_.look(facts_, now_), std::nullopt);
    topics_.take(expected, outcome, now_);
  }
  [[nodiscard]] Flow flow() const { return topics_.flow(now_); }

  LetterTopics topics_{false};
  LetterTopics::Facts facts_;
  Instant now_;
};

TEST_F(LetterTopicsTest, a_node_without_letters_asks_nothing) {
  EXPECT_FALSE(topics_.are_known());
  EXPECT_EQ(look(), std::nullopt);
  EXPECT_TRUE(topics_.are_known());
  EXPECT_FALSE(topics_.are_presumed());
}

TEST_F(LetterTopicsTest, letters_wait_for_the_record_and_then_for_their_queue) {
  facts_.are_needed = true;
  answer(Step::kReserve, admin::problem(admin::kUnavailable, "no leader"));
  EXPECT_EQ(flow(), Flow::kWait);
  EXPECT_FALSE(topics_.are_presumed());
  answer(Step::kReserve, true);
  EXPECT_EQ(flow(), Flow::kWait);
  EXPECT_EQ(topics_.flow(now_ + LetterTopics::kQueueWait), Flow::kPublish);
  EXPECT_EQ(topics_.obstacle(), std::nullopt);
  facts_.has_record = true;
  answer(Step::kFindQueue, true);
  EXPECT_EQ(flow(), Flow::kPublish);
  EXPECT_EQ(look(), std::nullopt);
}

TEST_F(LetterTopicsTest, letters_are_dropped_from_a_refusal_until_a_record_comes) {
  facts_.are_needed = true;
  answer(Step::kReserve, admin::problem(admin::kRefused, "taken"));
  EXPECT_EQ(flow(), Flow::kDrop);
  EXPECT_EQ(topics_.obstacle(), "taken");
  facts_.has_record = true;
  answer(Step::kFindQueue, false);
  EXPECT_EQ(flow(), Flow::kWait);
  EXPECT_EQ(topics_.obstacle(), "");  // The other nodes have not confirmed the record.
  answer(Step::kReserve, true);
}

TEST_F(LetterTopicsTest, the_queue_of_the_third_release_is_guarded_and_gets_its_record) {
  facts_.has_former_level = true;
  answer(Step::kFindQueue, admin::problem(admin::kUnavailable, "no leader"));
  EXPECT_FALSE(topics_.are_known());
  EXPECT_EQ(flow(), Flow::kWait);
  answer(Step::kFindQueue, true);
  EXPECT_TRUE(topics_.are_known() && topics_.are_presumed());
  EXPECT_EQ(flow(), Flow::kPublish);
  answer(Step::kReserve, true);
}

TEST_F(LetterTopicsTest, the_guard_outlasts_a_former_member_until_the_shard_has_answered) {
  facts_.has_former_level = true;
  answer(Step::kFindQueue, false);
  facts_.has_former_member = true;
  EXPECT_EQ(look(), std::nullopt);
  EXPECT_EQ(flow(), Flow::kPublish);
  facts_ = {};
  answer(Step::kFindQueue, admin::problem(admin::kUnavailable, "no leader"));
  EXPECT_TRUE(topics_.are_presumed());
  answer(Step::kFindQueue, false);
  EXPECT_FALSE(topics_.are_presumed());
  EXPECT_EQ(look(), std::nullopt);
}

TEST_F(LetterTopicsTest, beside_a_former_member_the_record_needs_no_confirmation) {
  facts_ = {.are_needed = true, .has_former_level = true, .has_former_member = true};
  answer(Step::kReserve, admin::problem(admin::kUnavailable, "behind"));
  facts_.has_record = true;
  EXPECT_EQ(look(), std::nullopt);
  EXPECT_EQ(topics_.obstacle(), std::nullopt);
}

}  // namespace
}  // namespace godwit::node
