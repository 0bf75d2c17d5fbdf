#include "cluster/peer/wire/frame.h"

#include <gtest/gtest.h>

#include "base/encoding/hex.h"

namespace godwit::peer {
namespace {

const FrameHeader kHeader{.group = raft::GroupId(7), .term = raft::Term(5), .kind = 9};

Bytes batch_of(std::uint64_t number, Frames frames) {
  Bytes bytes = encode_batch_head(BatchNumber(number));
  append(bytes, std::move(frames).take());
  return bytes;
}

Frames two_frames() {
  Frames frames;
  frames.add(kHeader, as_bytes("hi"));
  frames.add({}, {});
  return frames;
}

TEST(Batch, has_these_bytes) {
  EXPECT_EQ(to_hex(batch_of(3, two_frames())),
            "010000000000000003"
            "0000000700000000000000050009000000026869"
            "000000000000000000000000000000000000");
}

TEST(Batch, is_read_as_it_was_written) {
  const Bytes bytes = batch_of(3, two_frames());
  const auto batch = decode_batch(bytes);
  ASSERT_TRUE(batch.has_value());
  EXPECT_EQ(batch->number, BatchNumber(3));
  ASSERT_EQ(batch->frames.size(), 2U);
  EXPECT_EQ(batch->frames[0].header, kHeader);
  EXPECT_EQ(as_text(batch->frames[0].body), "hi");
  EXPECT_EQ(batch->frames[1].header, FrameHeader{});
  EXPECT_TRUE(batch->frames[1].body.empty());
}

TEST(Batch, is_refused_wherever_it_is_cut_off) {
  Frames one;
  one.add(kHeader, as_bytes("hi"));
  const Bytes whole = batch_of(3, std::move(one));
  for (std::size_t size = 0; size < whole.size(); ++size) {
    const auto cut = decode_batch(ByteView(whole).first(size));
    ASSERT_FALSE(cut.has_value()) << size;
    EXPECT_EQ(cut.error(), Refusal::kMalformedBatch) << size;
  }
}

TEST(Batch, is_refused_in_another_format) {
  Bytes bytes = batch_of(3, two_frames());
  bytes.front() = std::byte{2};
  EXPECT_EQ(decode_batch(bytes).error(), Refusal::kMalformedBatch);
}

// A replica that accepted such a term could never lead again.
TEST(Batch, is_refused_with_a_term_that_nobody_reaches) {
  Frames frames;
  frames.add({.term = raft::Term(raft::kTermMax.value() + 1)}, {});
  EXPECT_EQ(decode_batch(batch_of(1, std::move(frames))).error(), Refusal::kImpossibleTerm);
}

TEST(Receipt, is_a_number_and_nothing_else) {
  const Bytes bytes = encode_receipt(BatchNumber(258));
  EXPECT_EQ(to_hex(bytes), "0000000000000102");
  EXPECT_EQ(decode_receipt(bytes), BatchNumber(258));
  EXPECT_FALSE(decode_receipt(ByteView(bytes).first(7)).has_value());
  EXPECT_FALSE(decode_receipt(Bytes(9)).has_value());
}

}  // namespace
}  // namespace godwit::peer
