#include "broker/shard_server/peers/batch_pieces.h"

#include <gtest/gtest.h>

#include <string>

namespace godwit::shard_server {
namespace {

using records::LaneSequence;
using records::PeerBatch;

constexpr std::size_t kMax = 100;

records::Answers::One answer(std::size_t size) {
  return {ThreadIndex(0), records::ForNode{.record = std::string(size, 'x')}};
}
records::LaneBatch batch(std::uint64_t first, std::size_t size) {
  return {ShardId(0), {{}, LaneSequence(first), std::string(size, 'x')}};
}

TEST(BatchPieces, leave_a_short_peer_batch_as_it_is) {
  std::deque<PeerBatch> pieces;
  cut({.lease_request = 7, .batches = {batch(1, 40)}, .answers = {answer(40)}}, kMax, pieces);
  ASSERT_EQ(pieces.size(), 1U);
  EXPECT_EQ(pieces[0].lease_request, 7U);
  EXPECT_EQ(weight_of(pieces[0]), 80U);
}

// The receiver reads the small fields first, then the answers, then the lane batches.
TEST(BatchPieces, say_the_same_in_the_same_order) {
  std::deque<PeerBatch> pieces;
  cut({.lease_request = 7,
       .batches = {batch(1, 30), batch(2, 250), batch(3, 30)},
       .answers = {answer(60), answer(60)}},
      kMax, pieces);
  std::string told;
  for (const PeerBatch& piece : pieces) {
    told += piece.lease_request == 7 ? "lease " : "";
    for (const records::Answers::One& one : piece.answers) {
      told += "answer ";
      static_cast<void>(one);
    }
    for (const records::LaneBatch& one : piece.batches) {
      told += std::to_string(one.batch.first.value()) + " ";
    }
    told += "| ";
  }
  EXPECT_EQ(told, "lease answer | answer 1 | 2 | 3 | ");
}

}  // namespace
}  // namespace godwit::shard_server
