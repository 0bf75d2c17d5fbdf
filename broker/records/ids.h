// The ids and sequence numbers that a data shard's log and state use.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <compare>
#include <cstdint>

#include "base/ids.h"

namespace godwit::records {

// Identifies a session within its shard. Numbers begin at 1 and are never reused.
struct SessionNumberTag;
using SessionNumber = StrongId<SessionNumberTag, std::uint64_t>;

// Identifies one ownership of a session. The shard counts epochs, and every command of a session
// carries its epoch (P-8).
struct EpochTag;
using Epoch = StrongId<EpochTag, std::uint64_t>;

// Identifies a process that may own sessions of this shard, by the index of the entry that attached
// it (P-7). 0 means no process.
struct AttachmentTag;
using Attachment = StrongId<AttachmentTag, std::uint64_t>;

// The number that a node gives a client's connection. A repeated Open is recognised by it (P-9).
struct ConnectionNumberTag;
using ConnectionNumber = StrongId<ConnectionNumberTag, std::uint64_t>;

// The upper 16 bits of a connection's number name the thread that has the connection.
[[nodiscard]] constexpr ConnectionNumber connection_number(ThreadIndex thread,
                                                           std::uint64_t number) {
  return ConnectionNumber(std::uint64_t{thread.value()} << 48U | number);
}
[[nodiscard]] constexpr ThreadIndex thread_of(ConnectionNumber connection) {
  return ThreadIndex(static_cast<std::uint16_t>(connection.value() >> 48U));
}

// The position of a message in a lane (P-2), counted from 1.
struct LaneSequenceTag;
using LaneSequence = StrongId<LaneSequenceTag, std::uint64_t>;

// The position of a message in a session's queue, counted from 1.
struct QueueSequenceTag;
using QueueSequence = StrongId<QueueSequenceTag, std::uint64_t>;

// Identifies a block: message bodies that are stored together. A shard counts its blocks from 1.
struct BlockNumberTag;
using BlockNumber = StrongId<BlockNumberTag, std::uint64_t>;

// Identifies a will within its shard. Numbers begin at 1 and are never reused.
struct WillNumberTag;
using WillNumber = StrongId<WillNumberTag, std::uint64_t>;

// Refers to a message body by its block and its position in that block.
struct BodyRef {
  BlockNumber block;
  std::uint16_t item = 0;
  friend bool operator==(const BodyRef&, const BodyRef&) = default;
};

// Identifies a sender of publishes to a shard: a process of a node (by its random id) or another
// shard.
struct LaneId {
  std::array<std::byte, 16> bytes{};
  // clang-tidy takes the comparison's hidden zero for a null pointer.
  friend constexpr auto operator<=>(const LaneId&,
                                    const LaneId&) = default;  // NOLINT(modernize-use-nullptr)
};
// A shard's lane id is "shard", zeros, and the shard's number. A random id begins like that with a
// chance of only 2^-112.
[[nodiscard]] constexpr LaneId lane_of(ShardId shard) {
  LaneId lane{{std::byte{'s'}, std::byte{'h'}, std::byte{'a'}, std::byte{'r'}, std::byte{'d'}}};
  lane.bytes[14] = static_cast<std::byte>(shard.value() >> 8U);
  lane.bytes[15] = static_cast<std::byte>(shard.value() & 0xffU);
  return lane;
}

// Returns the shard that sends on `lane`. Requires is_shard_lane(lane).
[[nodiscard]] constexpr ShardId shard_of(const LaneId& lane) {
  return ShardId(static_cast<std::uint16_t>(std::to_integer<unsigned>(lane.bytes[14]) << 8U |
                                            std::to_integer<unsigned>(lane.bytes[15])));
}
[[nodiscard]] constexpr bool is_shard_lane(const LaneId& lane) {
  return lane == lane_of(shard_of(lane));
}

// The clock of a shard, in milliseconds. Its time comes from log entries (P-14), so it has no now()
// on purpose.
struct ShardTimeLine {
  using duration = std::chrono::milliseconds;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<ShardTimeLine, duration>;
  static constexpr bool is_steady = true;
};
using ShardTime = ShardTimeLine::time_point;

[[nodiscard]] constexpr std::uint64_t to_milliseconds(ShardTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch().count());
}
[[nodiscard]] constexpr ShardTime from_milliseconds(std::uint64_t milliseconds) {
  // This limit is later than any real time, and adding lifetimes to it cannot overflow.
  constexpr std::uint64_t kMax = std::uint64_t{1} << 56U;
  return ShardTime(
      std::chrono::milliseconds(static_cast<std::int64_t>(std::min(milliseconds, kMax))));
}

template <class Number>
[[nodiscard]] constexpr Number after(Number number, std::uint64_t steps = 1) {
  return Number(number.value() + steps);
}

}  // namespace godwit::records
