#include "broker/shard/history/topic_terms.h"

#include <algorithm>

#include "base/encoding/big_endian.h"
#include "base/encoding/crc32c.h"

namespace godwit::shard {
namespace {

constexpr std::uint32_t kIndexedLevels = 8;
constexpr std::size_t kListedOffsetsMax = 256;

void set_bit(SegmentBits& bits, std::uint64_t offset) {
  bits.at(offset / 64 % bits.size()) |= std::uint64_t{1} << offset % 64;
}

// The term is in the upper half of a posting, and the offset in the lower.
void put_postings(Bytes& row, std::span<const std::uint64_t> postings) {
  put_big_endian(row, postings.front() >> 32U, 4);
  put_big_endian(row, postings.size(), 2);
  if (postings.size() <= kListedOffsetsMax) {
    for (const std::uint64_t posting : postings) {
      put_big_endian(row, posting % kSegmentMessages, 2);
    }
    return;
  }
  SegmentBits bits{};
  for (const std::uint64_t posting : postings) {
    set_bit(bits, posting % kSegmentMessages);
  }
  for (const std::uint64_t word : bits) {
    put_big_endian(row, word, 8);
  }
}

}  // namespace

// A collision only makes a read look at more messages, so the hash needs no key.
Terms terms_of(mqtt::TopicLevels levels) {
  constexpr std::uint32_t kSpread = 0x9E37'79B1;
  std::array<std::uint32_t, kIndexedLevels> terms{};
  std::size_t count = 0;
  std::string_view level;
  for (std::uint32_t depth = 1; depth <= kIndexedLevels && levels.next(level); ++depth) {
    if (level != "+" && level != "#") {
      // 28 bits take four bytes in a page of the queue.
      terms.at(count++) = crc32c(as_bytes(level), depth * kSpread) * kSpread >> 4U;
    }
  }
  return {terms.begin(), terms.begin() + static_cast<std::ptrdiff_t>(count)};
}

std::array<Bytes, kTermBuckets> index_rows_of(std::span<const records::QueueRow> rows) {
  std::array<std::vector<std::uint64_t>, kTermBuckets> buckets;
  for (const records::QueueRow& row : rows) {
    for (const std::uint32_t term : row.message.identifiers) {
      buckets.at(bucket_of(term))
          .push_back(std::uint64_t{term} << 32U | row.sequence.value() % kSegmentMessages);
    }
  }
  std::array<Bytes, kTermBuckets> index;
  for (std::size_t bucket = 0; bucket < kTermBuckets; ++bucket) {
    std::vector<std::uint64_t>& postings = buckets.at(bucket);
    std::ranges::sort(postings);
    for (auto first = postings.begin(); first != postings.end();) {
      const auto end = std::find_if(first, postings.end(), [&](std::uint64_t posting) {
        return posting >> 32U != *first >> 32U;
      });
      put_postings(index.at(bucket), {first, end});
      first = end;
    }
  }
  return index;
}

std::optional<SegmentBits> messages_with(std::uint32_t term, ByteView row) {
  SegmentBits bits{};
  BigEndianReader reader(row);
  while (reader.ok() && reader.left() > 0) {
    const bool is_wanted = reader.number(4) == term;
    const std::size_t count = reader.number(2);
    BigEndianReader its(reader.run(count <= kListedOffsetsMax ? 2 * count : sizeof(bits)));
    if (is_wanted && count > kListedOffsetsMax) {
      std::ranges::generate(bits, [&] { return its.number(8); });
    }
    while (is_wanted && its.left() > 0) {
      set_bit(bits, its.number(2));
    }
  }
  return reader.ok() ? std::optional(bits) : std::nullopt;
}

}  // namespace godwit::shard
