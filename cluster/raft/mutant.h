// The planted bugs of this room (base/mutant.h). A scenario or the simulator finds each of them;
// `./dev mutants` prints which one.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::raft {

enum class Mutant : std::uint32_t {
  kLeaderCountsUnpersisted = 101,     // The leader counts its entries before they are durable.
  kFollowerAcksUnpersisted = 102,     // An append is acknowledged before it is durable.
  kVotesTwice = 103,                  // A replica votes for two candidates in one term.
  kForgetsVote = 104,                 // The vote is not made durable.
  kVotesUnpersisted = 105,            // The vote is sent before it is durable.
  kVotesForShorterLog = 106,          // Paper, section 5.4.1 is ignored.
  kCountsOldTerms = 107,              // Entries of old terms commit by counting (figure 8).
  kNoNoOp = 108,                      // A new leader appends nothing of its own.
  kAppliesUncommitted = 109,          // Durable entries are applied before they are committed.
  kTruncatesWithoutConflict = 110,    // A delayed append truncates the entries after it.
  kKeepsConflict = 111,               // A conflicting tail stays.
  kIgnoresPreviousTerm = 112,         // The consistency check looks at the index only.
  kLearnerCounts = 113,               // A learner's acknowledgement commits.
  kJointOldHalfOnly = 114,            // A joint configuration commits by its old half.
  kJointNewHalfOnly = 115,            // A joint configuration commits by its new half.
  kJointElectionNewHalfOnly = 116,    // A joint configuration elects by its new half.
  kReadsUnconfirmed = 117,            // ReadIndex answers without asking a quorum.
  kReadsBeforeNoOp = 118,             // ReadIndex answers before a commit in the term.
  kCountsOldRounds = 119,             // Any answer confirms any round.
  kCommitsUnmatched = 120,            // A follower commits entries that it has not compared.
  kAmnesiacVotes = 121,               // An amnesiac replica votes (P-13).
  kAmnesiacCounts = 122,              // An amnesiac replica counts in a quorum (P-13).
  kForgetsTerm = 123,                 // The term alone is not made durable.
  kNoCheckQuorum = 124,               // An isolated leader does not step down.
  kLeaseOutlivesTransfer = 125,       // The leader keeps its lease after sending TimeoutNow.
  kVotesAfterRestart = 126,           // A restarted voter forgets that it may have heard a leader.
  kNotSticky = 127,                   // A replica votes while it hears from a leader.
  kNoRollback = 128,                  // A truncated configuration stays in force.
  kChangesOverlap = 129,              // A second change begins before the first has committed.
  kChangesBeforeNoOp = 130,           // A change begins before a commit in the term.
  kStaysJoint = 131,                  // The joint configuration is never left.
  kRemovedLeaderStays = 132,          // A removed leader does not step down.
  kSnapshotGoesBack = 133,            // An old snapshot replaces newer state.
  kSnapshotKeepsTail = 134,           // Entries after a snapshot stay though they contradict it.
  kSnapshotAckedUnpersisted = 135,    // A snapshot is acknowledged before it is durable.
  kSnapshotLosesConfiguration = 136,  // Members are not taken from the snapshot.
  kLostTailNotResent = 137,           // A lost last append is not resent.
  kWindowNeverFreed = 138,            // Acknowledged appends still fill the window.
  kRejectionCounts = 139,             // A rejection raises the match.
  kStandsUnpersisted = 140,           // A candidate asks for votes before its own is durable.
  kPersistedAfterTruncation = 141,    // Entries truncated during their write count as durable.
  kCountsOldTermAnswers = 142,        // An acknowledgement from an earlier term counts.
  kTransferInHaste = 143,             // Leadership is handed to a replica that lags.
  kForgetsOutcast = 144,      // The leader does not notice that a follower has lost entries.
  kPreVoteRaisesTerm = 145,   // A pre-vote starts a new term.
  kInFlightUnbounded = 146,   // The window of a follower has no limit.
  kLeavesTooSoon = 147,       // A voter stops campaigning before its removal commits.
  kStandsDespiteLease = 148,  // A restarted sole voter ignores another leader's lease.
};

}  // namespace godwit::raft
