// The planted bugs of this room (base/mutant.h). The simulators in tests/sim find them.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::membership {

enum class Mutant : std::uint32_t {
  kFoundsDespiteSilence = 501,     // A node founds a cluster although another one does not answer.
  kFoundsWithoutPledges = 502,     // The founder does not wait for the pledges.
  kIgnoresOwnPledge = 503,         // A node joins a foundation that it has pledged against.
  kReusesNodeId = 504,             // A new node gets the id of the node that it replaces.
  kReusesReplicaId = 505,          // An empty replica is made under the id of a lost one.
  kReplacesWithoutMajority = 506,  // A replica is given up although the others are no majority.
  kVotesBeforeCaughtUp = 507,      // A new replica gets its vote at once.
  kTrustsForeignState = 508,       // A node takes the state of another foundation.
  kCountsLaggingCopies = 509,      // A replica is given up while another one is far behind.
  kRisesDespiteOutdated = 510,     // The level rises although a member does not know it.
  kVotesStayWithStopping = 521,    // A node that stops keeps its votes.
  kVotesStayWithGone = 522,        // A node that is gone keeps its votes.
  kDropsBeforeSettled = 523,       // A node is dropped while groups still count on its votes.
  kLeaderDemotesItself = 524,      // A leader takes its own vote away without a successor.
  kAdmitsSixth = 525,              // A cluster admits any number of nodes.
  kRemovesBelowThree = 526,        // A removal needs no consent to fewer than three nodes.
  kStopsBeforeSettled = 527,       // A node ends as soon as the placement has no votes for it.
  kVotesNeverReturn = 528,         // Votes are not balanced.
  kReusesEdgeId = 540,             // An edge node gets the id of the former process at its address.
  kKeepsSpareAfterDrop = 541,      // A shard returns to a node under the id that it had there.
  kDropsUnsettledReplica = 542,    // A replica is dropped before its vote has moved.
  kDropsWithTwoCopies = 543,       // A replica is dropped when only two voters have settled.
  kStopsWithReplicas = 544,        // A node that retires ends before its shards have moved.
  kRisesDespiteEdge = 660,         // The level rises although an edge node does not know it.
  kAdmitsOutdatedEdge = 661,       // An edge node is admitted that does not know the level.
  kFoundsAlthoughForbidden = 722,  // Empty seeds ignore that founding is forbidden.
  kNeverYields = 723,              // A second cluster goes on beside the first.
  kMetaHasThreeOfFive = 724,       // With five copies, the meta group has three voters.
};

}  // namespace godwit::membership
