// The planted bugs of this room (base/mutant.h). They are found by the session simulator.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::shard_server {

enum class Mutant : std::uint32_t {
  kAnswersBeforeCommit = 351,  // A publish is acknowledged when it is proposed.
  kAppliesTwice = 352,         // The saved state claims to lack an entry that it has.
  kStateOvertakesLog = 353,    // The saved state claims to have an entry that it lacks.
  kOutboxNotResent = 354,      // Messages for other shards are not resent after a crash.
  kRoutesForgotten = 355,      // Fronts are not told the stored routes after a start.
  kTellsFormerOwners = 356,    // Replayed events go to new connections with the old numbers.
  kLaneLosesUnsent = 357,      // An acknowledgement also drops an unsent message.
  kForgetsDueWills = 358,      // A will that was due at a crash is never matched.
  kKeepsLeftovers = 359,       // Rows of a snapshot that a crash cut off stay for ever.
  kKeepsReplacedRows = 360,    // Rows of a state that a snapshot replaced stay for ever.
  kKeepsReplacedRoutes = 361,  // Fronts are not told the route changes of a snapshot.
  kAsksOnlyOnce = 362,         // Unanswered requests are not resent to the next leader.
  kKnowsUnreadRoutes = 363,    // A route counts as known before the fronts acknowledge it.
  // These bugs need several nodes, and tests/sim/cluster finds them. RARE in tests/sim/mutants.py
  // names the few that it hardly ever triggers.
  kLeaderImpatient = 365,        // A leader ends a lease after one second of silence.
  kNewLeaderHurries = 366,       // The next leader does not wait for leases of the last one.
  kLeaseWithoutQuorum = 367,     // A leader without a quorum still grants leases.
  kRoutesKnownToNobody = 369,    // SUBACK does not wait for other nodes.
  kReadsBehindGap = 370,         // Peer batches are read although one before them was lost.
  kLaneNotRewound = 371,         // Unacknowledged publishes are not resent to the next leader.
  kLaneTakesMore = 372,          // An attach reply acknowledges one message too many.
  kFencesNobody = 373,           // The former owner of a session is not told.
  kAnswersNewcomers = 374,       // A process that attaches again gets replies to earlier requests.
  kForgetsAttachRequests = 375,  // Ending an attachment drops the next process's attach request.
  kForgetsNodeRoutes = 376,      // A node that comes back is not told what others subscribe to.
  kAttachesTooEarly = 377,       // A leader attaches processes before it knows what is committed.
  kReadsBeforeOutboxes = 379,    // A read misses retained messages in transit between shards.
  kReadsUnconfirmed = 380,       // Retained messages are read without asking the leaders.
  kKeepsGivenUp = 381,           // Publishes of clients closed at lease expiry arrive later.
  kKeepsOldAttachment = 378,     // A process goes on under an attachment that has ended.
  kHearsOldStatus = 385,         // An older status of a node replaces a newer one.
  kAcceptsOldEpochs = 386,       // A late QoS 0 message of a client that has moved is delivered.
  kOpenDoneTooEarly = 387,       // An Open is done while its client waits for a former owner.
  kLosesQuietTime = 388,         // A follower takes the time of the last entry as current.
  kTakenToldOnce = 389,          // A shard acknowledges another shard's messages only once.
  kHearsTheUnwelcome = 390,      // A leader takes a request although it skipped earlier ones.
  kHearsFormerLeaders = 391,     // Late replies of a former leader are accepted.
  kReleasesAgain = 392,  // A PUBREL that was repeated ends the next message with its packet id.
  kOverlooksRegistered = 393,  // A takeover leaves a registered client connected.
  kAdmitsTooEarly = 394,       // A new leader does not wait to learn the registered clients.
  kResumesLostSessions = 396,  // Suspended clients go on although their attachment has ended.
  // tests/sim/cluster finds these bugs.
  kPlansOnOldState = 512,     // The meta leader proposes while an earlier entry is not applied.
  kReadyBeforeVoting = 513,   // A new replica counts as whole before it votes.
  kTrustsLostWrites = 514,    // Replicas take part although their store has lost synced writes.
  kKeepsFormerState = 515,    // A new replica finds the rows of the one that it replaces.
  kFrontsForget = 516,        // The fronts lose a shard's routes while its replica is renewed.
  kConvertsWithoutLog = 531,  // A store changes its mode without its unsaved entries.
  kDemotedLeaderStays = 532,  // A leader that is to lose its vote does not hand over.
  // These bugs need a spread cluster, and tests/sim/cluster finds them.
  kKeepsDroppedMarker = 551,    // A start takes the marker of a dropped replica for a loss.
  kProgressIgnoresDrops = 552,  // A store that has dropped a replica looks like an old copy.
  kMovesMakeUnready = 553,      // A node is not ready while a replica moves to it.
  // These bugs break P-23, and tests/sim/cluster finds them.
  kAppendsWithoutPayload = 601,   // A follower acknowledges an entry whose payload it lacks.
  kSnapshotWithoutPayload = 602,  // A snapshot is installed without its payloads.
  kPayloadFreedUnsaved = 603,     // A payload is removed while the state on disk refers to it.
  kTrustsHalfPayloads = 604,      // A payload that a crash has cut off counts as whole.
  kKeepsReplacedPayloads = 605,   // The payloads of a replaced state stay for ever.

  // These bugs need edge nodes or witnesses, and tests/sim/scenarios finds them.
  kEdgeReadsBeforeOutboxes = 610,  // A leader answers an edge node's read despite its outboxes.
  kOutlineWithoutBarrier = 611,    // An edge node confirms routes without asking its fronts.
  kLeasesLoadingEdge = 612,        // An edge node gets a lease on routes while it still loads.
  kEdgeBatchesUncut = 613,         // One entry fans out a whole batch of an edge node.
  kOutlineSkipsGap = 614,          // An edge node that is too far behind gets only what is kept.
  kSkipsWithoutRevoking = 615,     // SUBACK does not wait for the witnesses of a silent node.
  kIgnoresRouteEpochs = 616,       // A node relies on witnesses that have revoked its routes.
  kReplicaTakesOverEarly = 617,    // A new replica replaces an outline that is ahead of it.
  kOutlineBeginsEmpty = 618,       // The fronts lose a shard's routes with its replica's vote.

  // tests/sim/storm finds this bug.
  kIgnoresDelays = 395,  // A node counts as dead in spite of its delay note.
  // These bugs also need several nodes, and tests/model finds them.
  kCountsNodeRoutesOnce = 382,  // One unsubscribe at QoS 0 removes the whole node's route.
  kRoutesOnlyAtLeader = 383,    // Only the fronts of a shard's leader learn its routes.
  kRetainedOnlyAtLeader = 384,  // Only the leader's fronts learn a shard's retained messages.

  // The scenarios of shared groups find these bugs.
  kStraightOvertakes = 640,  // A straight message passes one that the group's shard has given out.
  kQueuedOvertakes = 641,    // A message through the group's shard passes a straight one.

  // These bugs break the order in which the results of a shard reach the fronts (P-25).
  kEventsOvertakeLease = 650,  // A worker's answers come before the leases of their entries.
  kRoutesComeLate = 651,       // A worker's routes come a turn after its other answers.
  kDoneOvertakesEvents = 652,  // A worker's Done comes before the events of its request.
  kSliceOvertakesLane = 653,   // A slice of retained messages passes the lane of its process.

  // The scenarios of dead letters find these bugs.
  kLettersNeverWait = 662,    // A letter is published before its topics are reserved.
  kLettersWaitForGood = 663,  // A letter that has waited is not published afterwards.

  // tests/sim/cluster finds this bug, unless the cluster is spread.
  kBackupWithoutLog = 701,     // A backup has the saved states, but not the entries after them.
  kGivesUpAcknowledged = 704,  // The end of a lease drops publishes that have an early PUBACK.
  kTakesBehindRefused = 706,   // A full lane refuses a publish, and takes the next one.
  kOnlyLeaderCounts = 707,     // What a former leader's last entries drop is not counted.
  kRelaysSwap = 708,           // A message follows a later one that came through another relay.
  kCutoffsStayAtHome = 711,    // Peer batches carry no cutoffs.
  kTrustsUnreported = 712,     // A new leader cuts off no clients of a node that it has not heard.
  kGivesUpSilently = 713,      // A lane gives publishes up, and their shard may still take them.
  kNoLateReceivers = 716,  // Only the publisher's front chooses the receivers of a RETAIN message.
  kAddsByOldRoutes = 717,  // The topic's leader relies on routes without a lease.
  kReadsBeforeCopies = 718,      // A read does not wait for earlier entries and live copies.
  kOvertakesParked = 726,        // A shard that returns takes new messages before parked ones.
  kParksNothing = 727,           // Wills and exchanges wait for a lost shard.
  kSkippedStaysConnected = 728,  // A clean session goes on after publishes have left it out.
  kLendsAndConfirms = 729,       // A node confirms new routes while others rely on its old ones.
  kBorrowsWithOldRoutes = 730,   // A node takes a loan although it lacks the lender's routes.
  kLeasesWaitForPayloads = 731,  // A renewal waits behind a large payload.
  kRevokesBeforeSync = 732,      // A witness that restarts may have forgotten a revocation.
  kWitnessForgets = 733,         // A witness that restarts vouches for nobody.
  kWillOvertakesExchange = 736,  // A will does not wait for its client's messages at QoS 2.
  kTokensRepeat = 737,           // The reply to a request of a former process ends another request.
  kForgetsKnownRemovals = 738,   // After a restart, a removed witness counts until all report.
  kOvertakesOwnLane = 742,       // On a single node, a will or an outbox overtakes the lane.
  kParkedInAnyOrder = 743,       // A returning shard mixes up what different shards have parked.
  kForgetsQos0Queues = 745,      // After a start, no front knows which queues take QoS 0.
  kStaysDownWithLease = 755,     // The new leader of a lost shard refuses work for a moment.
  kSendsVerdictsToAll = 760,     // A node that was rolled back gets entries that it misreads.
  kRevivesPeerSession = 762,     // A late first batch undoes the end by a relayed message.
};

}  // namespace godwit::shard_server
