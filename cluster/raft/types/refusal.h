// The reasons for refusing a message or a request. Peers and callers may cause any of them; none is
// a bug of the core.
#pragma once

#include <cstddef>
#include <cstdint>

namespace godwit::raft {

// The reasons why a peer's message cannot be valid, even allowing for loss and delay. Such a
// message changes nothing and is counted (Probe::message_refused).
enum class Refusal : std::uint8_t {
  kWrongGroup,              // Meant for another group.
  kWrongReplica,            // Meant for another replica, or sent by this one or by id 0.
  kImpossibleTerm,          // Above kTermMax, or 0.
  kImpossibleIndex,         // Above kLogIndexMax, or an answer to what was never sent.
  kBadEntries,              // Indexes not consecutive, or terms that fall or exceed the message's.
  kBadConfiguration,        // An invalid or empty configuration.
  kTooLarge,                // More than the limits allow.
  kTwoLeaders,              // Another leader in a term that has one.
  kConflictsWithCommitted,  // Contradicts what is committed here.
  kNotAMember,              // An answer from a replica that is not in the configuration.
};
inline constexpr std::size_t kRefusals = 10;

// The reasons why the core refuses a request of its own node.
enum class ProposeError : std::uint8_t {
  kNotLeader,
  kTransferring,   // A leadership transfer is in progress; try again shortly.
  kBusy,           // Too much is uncommitted, or too many reads wait.
  kTooLarge,       // A payload above entry_bytes_max.
  kChangePending,  // Another change of the configuration is under way.
  kNoCommitYet,    // The leader has committed nothing in its term yet.
  kBadConfiguration,
  kNotAVoter,  // The target of a transfer must be a voter other than the leader.
};

}  // namespace godwit::raft
