// The planted bugs of this room (base/mutant.h).
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::replica {

enum class Mutant : std::uint32_t {
  kSendsBeforeWritten = 201,   // Messages that must wait for the disk are sent at once.
  kIgnoresEndMarker = 202,     // A log that ends below the marker is trusted.
  kIgnoresDamage = 203,        // A log with a hole is trusted.
  kIgnoresMarkersVote = 204,   // Term and vote are taken from the log's store alone.
  kReadsBeforeApplied = 205,   // A read is answered when its index is known.
  kCompactsUnsaved = 206,      // Entries are removed before a durable state covers them.
  kSkipsInstall = 207,         // A snapshot is not installed in the state machine.
  kSnapshotClaimsMore = 208,   // A snapshot claims an entry that it does not contain.
  kAppliesUnconfigured = 209,  // Applied configurations are not remembered with the state.
  kNeverSyncs = 210,           // A cycle ends before its data is on disk.
  kWritesReplacedState = 211,  // A write of the old state counts as the snapshot's state.
  kLeavesMarkerAhead = 212,    // The end marker stays at an entry that a leader has replaced.
  kKeepsFormerLog = 511,       // A new replica finds the entries of the one that it replaces.
  kKeepsDroppedLog = 550,      // The log of a dropped replica stays for ever.
};

}  // namespace godwit::replica
