// The numbers of the Raft paper, each with a type of its own.
//
// Section numbers refer to "Consensus: Bridging Theory and Practice" (D. Ongaro, 2014; "thesis")
// and to "In Search of an Understandable Consensus Algorithm" (extended version; "paper").
#pragma once

#include <compare>
#include <cstdint>

#include "base/ids.h"

namespace godwit::raft {

// A period with at most one leader; 0 before the first election (paper, section 5.1).
struct TermTag;
using Term = StrongId<TermTag, std::uint64_t>;

// The place of an entry in a group's log; the first is 1, 0 is "before the log".
struct LogIndexTag;
using LogIndex = StrongId<LogIndexTag, std::uint64_t>;

// One Raft group of the cluster: a data shard, or the meta group.
struct GroupIdTag;
using GroupId = StrongId<GroupIdTag, std::uint32_t>;

// One replica of a group. An id is never reused: a node that lost its disk, or forgot what it
// acknowledged, comes back under a new id (P-13). 0 means no replica.
struct ReplicaIdTag;
using ReplicaId = StrongId<ReplicaIdTag, std::uint64_t>;

// Numbers the leader's rounds of messages within its term. A reply repeats the round of its
// request, so the leader knows that the reply was sent after that round began.
struct RoundTag;
using Round = StrongId<RoundTag, std::uint64_t>;

// Numbers a replica's requests to its storage, in order, since the replica started.
struct PersistNumberTag;
using PersistNumber = StrongId<PersistNumberTag, std::uint64_t>;

// Identifies a ReadIndex request. The caller chooses it and gets it back with the answer.
struct ReadTokenTag;
using ReadToken = StrongId<ReadTokenTag, std::uint64_t>;

// Larger values are refused, because only a broken peer sends them. Adding to a value within these
// limits cannot overflow.
inline constexpr Term kTermMax{std::uint64_t{1} << 56};
inline constexpr LogIndex kLogIndexMax{std::uint64_t{1} << 56};

[[nodiscard]] constexpr Term next(Term term) { return Term(term.value() + 1); }
[[nodiscard]] constexpr Round next(Round round) { return Round(round.value() + 1); }
[[nodiscard]] constexpr LogIndex next(LogIndex index) { return LogIndex(index.value() + 1); }
[[nodiscard]] constexpr PersistNumber next(PersistNumber number) {
  return PersistNumber(number.value() + 1);
}
// Returns the index before `index`, which must not be 0.
[[nodiscard]] constexpr LogIndex previous(LogIndex index) { return LogIndex(index.value() - 1); }
[[nodiscard]] constexpr LogIndex plus(LogIndex index, std::uint64_t entries) {
  return LogIndex(index.value() + entries);
}

// Identifies an entry by term and index. Positions are ordered as a voter compares logs: the later
// term wins, and with equal terms the longer log (paper, section 5.4.1).
struct LogPosition {
  Term term;
  LogIndex index;
  // clang-tidy takes the comparison's hidden zero for a null pointer.
  friend constexpr auto operator<=>(const LogPosition&,
                                    const LogPosition&) = default;  // NOLINT(modernize-use-nullptr)
};

}  // namespace godwit::raft
