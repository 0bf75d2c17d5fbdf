#include "broker/shard_server/peers/reads.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace godwit::shard_server {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr ShardId kFirstShard{0};
constexpr ShardId kSecondShard{1};

class ReadsTest : public testing::Test {
 protected:
  void wait(std::uint64_t token, std::optional<ShardId> of = {}, bool is_second = true) {
    reads_.wait({{ThreadIndex(0), Token(token), of}, is_second});
  }
  std::vector<ShardId> to_ask() { return reads_.to_ask({kFirstShard, kSecondShard}, now_); }
  void answer(ShardId shard, std::uint64_t index) {
    reads_.answered({shard, reads_.number(), index});
  }
  // Returns the tokens of the readers that are done at this applied index.
  std::vector<std::uint64_t> done(std::uint64_t applied) {
    std::vector<std::uint64_t> tokens;
    for (const Reads::Reader& reader :
         reads_.take_done([&](ShardId /*shard*/) { return raft::LogIndex(applied); })) {
      tokens.push_back(reader.barrier.token.value());
    }
    return tokens;
  }

  Reads reads_{0};
  Instant now_{std::chrono::hours(1)};
};

TEST_F(ReadsTest, end_when_what_every_leader_says_is_applied_here) {
  wait(1);
  EXPECT_THAT(to_ask(), ElementsAre(kFirstShard, kSecondShard));
  answer(kFirstShard, 5);
  EXPECT_THAT(done(9), IsEmpty());
  answer(kSecondShard, 7);
  EXPECT_THAT(done(6), IsEmpty());
  EXPECT_THAT(done(7), ElementsAre(1));
  EXPECT_EQ(reads_.next_deadline(), kNever);
}

// A topic's retained message is in one shard, but may still be in flight from any other shard.
TEST_F(ReadsTest, ask_no_more_shards_than_they_have_to) {
  wait(1, kSecondShard, false);
  EXPECT_THAT(to_ask(), ElementsAre(kFirstShard, kSecondShard));
  answer(kFirstShard, 1);
  answer(kSecondShard, 1);
  EXPECT_THAT(done(1), ElementsAre(1));
  wait(1, kSecondShard);
  EXPECT_THAT(to_ask(), ElementsAre(kSecondShard));
  answer(kSecondShard, 1);
  EXPECT_THAT(done(1), ElementsAre(1));
}

// The answer to the first query does not cover changes that came after that query.
TEST_F(ReadsTest, go_one_round_after_the_other) {
  wait(1, kFirstShard);
  EXPECT_THAT(to_ask(), ElementsAre(kFirstShard));
  const std::uint64_t first = reads_.number();
  wait(2, kFirstShard);
  wait(3, kFirstShard);
  EXPECT_THAT(to_ask(), IsEmpty());
  answer(kFirstShard, 1);
  EXPECT_THAT(done(9), ElementsAre(1));
  EXPECT_THAT(to_ask(), ElementsAre(kFirstShard));
  reads_.answered({kFirstShard, first, 1});
  EXPECT_THAT(done(9), IsEmpty());
  answer(kFirstShard, 2);
  EXPECT_THAT(done(9), ElementsAre(2, 3));
}

TEST_F(ReadsTest, ask_again_whoever_has_not_answered) {
  wait(1);
  EXPECT_THAT(to_ask(), ElementsAre(kFirstShard, kSecondShard));
  answer(kFirstShard, 1);
  EXPECT_THAT(to_ask(), IsEmpty());
  now_ = reads_.next_deadline();
  EXPECT_THAT(to_ask(), ElementsAre(kSecondShard));
}

}  // namespace
}  // namespace godwit::shard_server
