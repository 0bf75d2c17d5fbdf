// The index of a history says which messages of a segment have a term. A term stands for one level
// of a topic at its depth, so the terms of a filter find what may match it, wherever its wildcards
// are. A segment has one row for each bucket of terms:
//
//   for each term: term u32, count u16, then that many offsets u16, or above 256 a bitmap
//
// Stored histories rely on all of this, so it never changes. Pure; thread: any.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "broker/mqtt/text/topic.h"
#include "broker/records/rows/row.h"

namespace godwit::shard {

inline constexpr std::uint64_t kSegmentMessages = 4'096;
inline constexpr std::uint8_t kTermBuckets = 64;

using Terms = std::vector<std::uint32_t>;
// Wildcards and the levels behind the eighth have no term.
[[nodiscard]] Terms terms_of(mqtt::TopicLevels levels);
[[nodiscard]] constexpr std::uint8_t bucket_of(std::uint32_t term) {
  return static_cast<std::uint8_t>(term % kTermBuckets);
}

// Takes messages of one segment. The row of a bucket without terms is empty.
[[nodiscard]] std::array<Bytes, kTermBuckets> index_rows_of(
    std::span<const records::QueueRow> rows);

// Each message of a segment has one bit, and the lowest comes first.
using SegmentBits = std::array<std::uint64_t, kSegmentMessages / 64>;
// Returns the messages that have the term, or nothing if the row of its bucket is malformed.
[[nodiscard]] std::optional<SegmentBits> messages_with(std::uint32_t term, ByteView row);

}  // namespace godwit::shard
