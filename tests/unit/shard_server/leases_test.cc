#include "broker/shard_server/common/leases.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// P-7.
class LeasesTest : public testing::Test {
 protected:
  LeasesTest() : first_(leases_.ask(kLeader, kStart)) {}

  void answer(std::uint64_t request) {
    leases_.renewed(kLeader, {.shard = kShard, .request = request}, kStart);
  }
  [[nodiscard]] bool may_own_after(int passed_seconds) const {
    return leases_.may_own(kShard, kStart + seconds(passed_seconds));
  }

  Leases leases_;
  std::uint64_t first_;
};

TEST_F(LeasesTest, are_asked_for_twice_a_second) {
  EXPECT_GT(first_, 0U);
  EXPECT_EQ(leases_.ask(kLeader, kStart + milliseconds(499)), 0U);
  EXPECT_EQ(leases_.ask(kLeader, kStart + milliseconds(500)), first_ + 1);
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

class StaleLease : public testing::Test {
 protected:
  static constexpr Instant kLate = kStart + kLeaseFreshMax;
  StaleLease() { renew(7, kStart); }

  void renew(std::uint64_t attachment, Instant now) {
    leases_.renewed(kLeader,
                    {kShard, leases_.ask(kLeader, now), 0, records::Attachment(attachment)}, now);
  }
  Leases leases_;
};

TEST_F(StaleLease, goes_on_under_the_same_attachment) {
  EXPECT_FALSE(leases_.review(kLate - Duration(1)).has_stale);
  EXPECT_TRUE(leases_.review(kLate).has_stale);
  renew(7, kLate);
  const Leases::Review review = leases_.review(kLate);
  EXPECT_FALSE(review.has_stale);
  EXPECT_TRUE(review.lost.empty());
  EXPECT_FALSE(leases_.take_news().at(0).is_interrupted);
}

TEST_F(StaleLease, is_lost_once_under_another_attachment) {
  renew(9, kLate);
  EXPECT_EQ(leases_.review(kLate).lost, std::vector{kShard});
  EXPECT_TRUE(leases_.take_news().at(0).is_interrupted);
  renew(9, kLate + seconds(1));
  EXPECT_TRUE(leases_.review(kLate + seconds(1)).lost.empty());
  EXPECT_FALSE(leases_.take_news().at(0).is_interrupted);
}

TEST_F(StaleLease, is_asked_for_again_if_the_leader_names_no_attachment) {
  renew(0, kLate);
  EXPECT_FALSE(leases_.is_fresh(kShard, kLate));
  EXPECT_GT(leases_.ask(kLeader, kLate), 0U);
  const Leases::Review review = leases_.review(kStart + kOwnerLease);
  EXPECT_EQ(review.lost, std::vector{kShard});
  EXPECT_FALSE(review.has_stale);
}

TEST_F(StaleLease, knows_the_attachment_of_an_attach_reply_that_came_in_time) {
  leases_.attached(kShard, records::Attachment(8), kStart);
  leases_.attached(kShard, records::Attachment(9), kLate);
  renew(8, kLate);
  EXPECT_TRUE(leases_.review(kLate).lost.empty());
}

TEST_F(StaleLease, expires_if_every_renewal_arrives_stale) {
  for (Instant asked = kStart + seconds(1); asked < kStart + seconds(9); asked += seconds(1)) {
    const Instant now = asked + seconds(3);
    leases_.renewed(kLeader, {kShard, leases_.ask(kLeader, asked), 0, records::Attachment(7)}, now);
    EXPECT_EQ(leases_.may_own(kShard, now), now < kLate + kOwnerLease);
  }
}

TEST_F(LeasesTest, on_routes_reach_a_replica_that_is_always_a_renewal_behind) {
  const Instant later = kStart + seconds(1);
  leases_.renewed(kLeader, {.shard = kShard, .request = first_, .routes = 10}, kStart);
  leases_.renewed(kLeader, {.shard = kShard, .request = leases_.ask(kLeader, later), .routes = 20},
                  later);
  leases_.knows(kShard, raft::LogIndex(15));
  EXPECT_EQ(leases_.has_all_until(kShard), kStart);
}

TEST(ShortLeases, are_asked_for_more_often_and_cover_routes_no_longer) {
  Leases leases(seconds(2));
  leases.renewed(kLeader, {.shard = kShard, .request = leases.ask(kLeader, kStart), .routes = 1},
                 kStart);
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
  lengths.hear(kLeader, named, {seconds(3), seconds(2)});
  EXPECT_EQ(lengths.of(kLeader, named).whole, seconds(3));
  EXPECT_EQ(lengths.of(kLeader, named).fresh, seconds(2));
  EXPECT_EQ(lengths.of(kLeader, records::lane_of(ShardId(2))).whole, kOwnerLease);
  EXPECT_EQ(lengths.of(kLeader, records::lane_of(ShardId(2))).fresh, kOwnerLease);
  for (const Duration wrong : {seconds(0), seconds(1), seconds(60)}) {
    lengths.hear(kLeader, named, {wrong, wrong});
    EXPECT_EQ(lengths.of(kLeader, named).whole, kOwnerLease);
    EXPECT_EQ(lengths.of(kLeader, named).fresh, kOwnerLease);
  }
}

}  // namespace
}  // namespace godwit::shard_server
