// The byte encoding of messages between replicas, for any transport.
//
// Numbers are big-endian, u8 to u64; a position is term u64, index u64. Unused bits of flags are 0.
//
//   format u8 = 1, type u8, group u32, from u64, to u64, term u64, then by type:
//   1 VoteRequest      last position, flags u8 (1: pre-vote, 2: transfer)
//   2 VoteReply        flags u8 (1: granted, 2: pre-vote)
//   3 AppendRequest    previous position, commit u64, round u64, count u32, then for each entry:
//                      term u64, index u64, kind u8, length u32, payload
//   4 AppendReply      round u64, matched u64, last u64, flags u8 (1: counts, 2: rejection),
//                      with a rejection: rejected u64, hint position
//   5 Heartbeat        commit u64, round u64
//   6 HeartbeatReply   round u64, received u64, matched u64, last u64, flags u8 (1: counts)
//   7 InstallSnapshot  last position, length u32, configuration, length u32, data
//   8 TimeoutNow       nothing
//   9 Outcast          acknowledged u64
//
// Format and type numbers are never reused for another meaning. The functions are pure, and any
// thread may call them.
#pragma once

#include <cstddef>

#include "base/bytes.h"
#include "base/result.h"
#include "cluster/raft/types/message.h"

namespace godwit::replica {

enum class DecodeErrorKind : std::uint8_t {
  kTruncated,  // The input ends before the message does.
  kTrailing,   // Bytes follow the end of the message.
  kUnknownFormat,
  kUnknownType,
  kBadFlags,  // An undefined bit is set.
  kUnknownEntryKind,
  kBadConfiguration,  // A snapshot's configuration is invalid. The core checks those in entries.
};
[[nodiscard]] std::string_view name_of(DecodeErrorKind kind);

struct DecodeError {
  DecodeErrorKind kind = DecodeErrorKind::kTruncated;
  std::size_t offset = 0;
  friend bool operator==(const DecodeError&, const DecodeError&) = default;
};

// Appends the encoded message to `to`.
void encode(const raft::Message& message, Bytes& to);

// Decodes `bytes` as exactly one message. Payloads are copied; memory is allocated only for data
// that is present, whatever a length field claims.
[[nodiscard]] Result<raft::Message, DecodeError> decode_message(ByteView bytes);

}  // namespace godwit::replica
