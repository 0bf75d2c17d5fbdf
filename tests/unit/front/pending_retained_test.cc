#include "broker/front/shards/pending_retained.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace godwit::front {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class PendingRetainedTest : public testing::Test {
 protected:
  void then(int number) {
    pending_retained_.then([this, number] { called_.push_back(number); });
  }

  PendingRetained pending_retained_;
  std::vector<int> called_;
};

TEST_F(PendingRetainedTest, let_others_go_on_at_once_if_there_are_none) {
  then(1);
  EXPECT_THAT(called_, ElementsAre(1));
}

TEST_F(PendingRetainedTest, let_others_wait_for_those_that_began_before) {
  const std::uint64_t first = pending_retained_.begin({});
  const std::uint64_t second = pending_retained_.begin({});
  then(1);
  const std::uint64_t third = pending_retained_.begin({});
  then(2);
  pending_retained_.end(second);
  EXPECT_THAT(called_, IsEmpty());
  pending_retained_.end(first);
  EXPECT_THAT(called_, ElementsAre(1));
  pending_retained_.end(third);
  EXPECT_THAT(called_, ElementsAre(1, 2));
}

TEST_F(PendingRetainedTest, know_who_waits_for_them) {
  const std::uint64_t number =
      pending_retained_.begin({.waiter = {ShardWaiter::Kind::kPublish, 7}});
  EXPECT_EQ(pending_retained_.end(number).waiter.number, 7U);
  EXPECT_EQ(pending_retained_.end(number).waiter.number, 0U);
}

}  // namespace
}  // namespace godwit::front
