#include "broker/shard_server/transport/batch_parts.h"

#include <gtest/gtest.h>

#include <vector>

namespace godwit::transport {
namespace {

struct Part {
  PartKind kind;
  Bytes bytes;
};

std::vector<Part> cut(const Bytes& peer_batch) {
  std::vector<Part> parts;
  EXPECT_TRUE(BatchParts::cut(peer_batch, [&](PartKind kind, ByteView part) {
    parts.push_back({kind, Bytes(part.begin(), part.end())});
    return true;
  }));
  return parts;
}

Result<std::optional<Bytes>, BatchParts::Fault> join(BatchParts& parts, const Part& part) {
  const auto joined = parts.join(static_cast<std::uint16_t>(part.kind), part.bytes);
  if (!joined) {
    return fail(joined.error());
  }
  return *joined ? std::optional(Bytes((*joined)->begin(), (*joined)->end())) : std::nullopt;
}

Bytes peer_batch_of(std::size_t size) {
  Bytes bytes(size);
  for (std::size_t place = 0; place < size; ++place) {
    bytes[place] = static_cast<std::byte>(place * 31 + place / 251);
  }
  return bytes;
}

TEST(BatchParts, give_back_peer_batches_of_any_length) {
  constexpr std::size_t kPart = BatchParts::kPartBytes;
  BatchParts reader;
  for (const std::size_t size : {std::size_t{0}, std::size_t{1}, kPart, kPart + 1, 3 * kPart}) {
    const Bytes peer_batch = peer_batch_of(size);
    const auto parts = cut(peer_batch);
    EXPECT_EQ(parts.size(), std::max<std::size_t>(1, (size + kPart - 1) / kPart)) << size;
    for (const Part& part : parts) {
      const auto joined = join(reader, part);
      ASSERT_TRUE(joined);
      EXPECT_EQ(joined->has_value(), &part == &parts.back());
      EXPECT_TRUE(!*joined || **joined == peer_batch) << size;
    }
  }
}

TEST(BatchParts, end_with_the_first_that_is_not_taken) {
  int offered = 0;
  EXPECT_FALSE(
      BatchParts::cut(peer_batch_of(3 * BatchParts::kPartBytes),
                      [&](PartKind /*kind*/, ByteView /*part*/) { return ++offered < 2; }));
  EXPECT_EQ(offered, 2);
}

// A stream is lost, so the rest of its peer batch never arrives. The next peer batch does arrive.
TEST(BatchParts, begin_anew_with_the_next_peer_batch) {
  BatchParts reader;
  const auto lost = cut(peer_batch_of(2 * BatchParts::kPartBytes));
  ASSERT_TRUE(join(reader, lost.front()));
  EXPECT_EQ(join(reader, {PartKind::kOnly, peer_batch_of(5)}).value(), peer_batch_of(5));
  EXPECT_EQ(join(reader, lost.back()).error(), BatchParts::Fault::kOutOfOrder);
}

// A stream that is full for a moment drops one part and accepts the next.
TEST(BatchParts, notice_that_one_is_missing) {
  BatchParts reader;
  const auto parts = cut(peer_batch_of(3 * BatchParts::kPartBytes));
  ASSERT_TRUE(join(reader, parts.at(0)));
  EXPECT_EQ(join(reader, parts.at(2)).error(), BatchParts::Fault::kOutOfOrder);
}

TEST(BatchParts, refuse_unknown_kinds_and_endless_peer_batches) {
  BatchParts reader(1'000);
  EXPECT_EQ(reader.join(9, {}).error(), BatchParts::Fault::kOutOfOrder);
  const Bytes part(250);
  ASSERT_TRUE(join(reader, {PartKind::kFirst, part}));
  for (int count = 0; count < 3; ++count) {
    ASSERT_TRUE(join(reader, {PartKind::kNext, part}));
  }
  EXPECT_EQ(join(reader, {PartKind::kLast, Bytes(1)}).error(), BatchParts::Fault::kTooLong);
}

}  // namespace
}  // namespace godwit::transport
