#include "broker/shard_server/common/leases.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using std::chrono::seconds;

// P-7.
class LeasesTest : public testing::Test {
 protected:
  LeasesTest() : first_(leases_.ask(kLeader, kStart)) {}

  void answer(std::uint64_t request) {
    leases_.renewed(kLeader, {.shard = kShard, .request = request});
  }
  [[nodiscard]] bool may_own_after(int passed_seconds) const {
    return leases_.may_own(kShard, kStart + seconds(passed_seconds));
  }

  Leases leases_;
  std::uint64_t first_;
};

TEST_F(LeasesTest, are_asked_for_once_a_second) {
  EXPECT_GT(first_, 0U);
  EXPECT_EQ(leases_.ask(kLeader, kStart + std::chrono::milliseconds(999)), 0U);
  EXPECT_EQ(leases_.ask(kLeader, kStart + seconds(1)), first_ + 1);
}

// A busy leader does not count as lost.
TEST_F(LeasesTest, count_from_the_question_however_late_the_answer) {
  for (int second = 1; second < 5; ++second) {
    static_cast<void>(leases_.ask(kLeader, kStart + seconds(second)));
  }
  answer(first_);
  EXPECT_TRUE(may_own_after(4));
  EXPECT_FALSE(may_own_after(5));
  answer(first_ + 2);
  EXPECT_TRUE(may_own_after(6));
  EXPECT_FALSE(may_own_after(7));
}

TEST_F(LeasesTest, take_no_answer_to_what_was_not_asked) {
  for (const std::uint64_t request : {std::uint64_t{0}, first_ + 1, ~std::uint64_t{0}}) {
    answer(request);
    EXPECT_FALSE(may_own_after(0)) << request;
  }
}

TEST(ShortLeases, are_asked_for_more_often_and_cover_routes_no_longer) {
  Leases leases(seconds(2));
  leases.renewed(kLeader, {.shard = kShard, .request = leases.ask(kLeader, kStart), .routes = 1});
  EXPECT_EQ(leases.has_all_until(kShard), Instant::min());
  leases.knows(kShard, raft::LogIndex(1));
  EXPECT_EQ(leases.has_all_until(kShard), kStart);
  EXPECT_TRUE(leases.knows_routes(kShard, kStart + seconds(2) - Duration(1)));
  EXPECT_FALSE(leases.knows_routes(kShard, kStart + seconds(2)));
  EXPECT_FALSE(leases.may_own(kShard, kStart + seconds(2)));
  EXPECT_GT(leases.ask(kLeader, kStart + std::chrono::milliseconds(400)), 0U);
}

TEST(ShortLeases, count_only_for_the_process_that_has_named_them) {
  const records::LaneId named = records::lane_of(ShardId(1));
  LeaseLengths lengths;
  lengths.hear(kLeader, named, seconds(3));
  EXPECT_EQ(lengths.of(kLeader, named), seconds(3));
  EXPECT_EQ(lengths.of(kLeader, records::lane_of(ShardId(2))), kOwnerLease);
  for (const Duration wrong : {seconds(0), seconds(1), seconds(60)}) {
    lengths.hear(kLeader, named, wrong);
    EXPECT_EQ(lengths.of(kLeader, named), kOwnerLease);
  }
}

}  // namespace
}  // namespace godwit::shard_server
