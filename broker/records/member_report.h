// The shard of a member's session sends this report to the shard of the shared group (P-11). It
// says whether the member can take messages, and how many more.
//
// The report travels as a message on the lane between the two shards, so it arrives once and in
// order. Its record has `is_news` set, the target names the member, and the payload is
//
//   kind u8, shard u16, window u16, strategy u8, finished u32, queue messages u32, queue bytes u64
//
// From feature level 4 on, part u16 and when full u8 follow, unless both are 0.
//
// Numbers are big-endian. Pure; thread: any.
#pragma once

#include <cstdint>
#include <optional>

#include "broker/mqtt/types/share_strategy.h"
#include "broker/records/message_record.h"

namespace godwit::records {

// A group gives a member at most this many messages at a time, because one log entry carries them.
inline constexpr std::uint16_t kMemberWindowMax = 256;

struct MemberReport {
  enum class Kind : std::uint8_t {
    kConnected = 1,  // The member takes messages from now on.
    kAway = 2,       // The member takes no more messages, but stays in the group.
    kLeft = 3,       // The member has left the group.
    kFinished = 4,   // The member's client has acknowledged some messages.
    kHolds = 5,      // The member has messages that came straight (from feature level 3 on).
    // These pass between the parts of a group, and `finished` names the question. The limits of an
    // answer say how much the part may give up.
    kBare = 6,    // A further part has no member.
    kGoesOn = 7,  // The group has had a member that was not in that part.
    kEnded = 8,   // It has not, so it has ended with the last member of that part.
  };
  Kind kind = Kind::kConnected;
  ShardId shard;  // The shard of the member's session.
  // These fields belong to kConnected.
  std::uint16_t window = 0;  // Number of messages that the member takes at a time.
  mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin;
  std::uint32_t queue_messages_max = 0;  // The group's queue has limits like a client's queue.
  std::uint64_t queue_bytes_max = 0;
  // This field is the number of messages of kFinished and kHolds.
  std::uint32_t finished = 0;
  mqtt::Part part = {};  // The report is for this one of the member's parts.
  WhenFull when_full = WhenFull::kUnsaid;
  friend bool operator==(const MemberReport&, const MemberReport&) = default;
};

[[nodiscard]] Bytes encode(const MemberReport& news);
// Returns nothing if the payload is malformed or comes from a later version.
[[nodiscard]] std::optional<MemberReport> decode_member_report(ByteView payload);

}  // namespace godwit::records
