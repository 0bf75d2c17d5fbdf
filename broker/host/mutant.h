// The planted bugs of this room (base/mutant.h). They are found by the session simulator.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::host {

enum class Mutant : std::uint32_t {
  kAnswersBeforeCommit = 351,  // A publish is acknowledged when it is proposed.
  kAppliesTwice = 352,         // The state says that it lacks an entry that it has.
  kStateOvertakesLog = 353,    // The state says that it has an entry that it lacks.
  kOutboxNotResent = 354,      // What other shards did not have at a crash is never sent again.
  kRoutesForgotten = 355,      // After a start nobody hears who subscribed before.
  kTellsFormerOwners = 356,    // What is read back is told to whoever has the numbers now.
  kLaneLosesUnsent = 357,      // What was not sent goes when something is acknowledged.
  kForgetsDueWills = 358,      // A will that was due at a crash is never matched.
  kKeepsLeftovers = 359,       // Rows of a snapshot that a crash cut off stay for ever.
  kKeepsReplacedRows = 360,    // So do those of the state that a snapshot replaced.
  kKeepsReplacedRoutes = 361,  // Fronts hear nothing of a snapshot.
  kAsksOnlyOnce = 362,       // What the last leader has not answered is not asked of the next one.
  kKnowsUnreadRoutes = 363,  // A node has a route as soon as its fronts were told.
  // Of several nodes, found by tests/cluster_sim; RARE in tests/sim/mutants.py names the few that
  // it hardly ever meets.
  kLeaderImpatient = 365,      // A leader ends the lease of whoever is silent for a second.
  kNewLeaderHurries = 366,     // The next leader does not wait for leases of the last one.
  kLeaseWithoutQuorum = 367,   // A leader that nobody follows any more still grants leases.
  kRoutesKnownToNobody = 369,  // SUBACK does not wait for other nodes.
  kReadsBehindGap = 370,       // Letters are read although one before them was lost.
  kLaneNotRewound = 371,       // What the last leader was sent is not sent to the next one.
  kLaneTakesMore = 372,        // A welcome answers one message more than it says.
  kFencesNobody = 373,         // The former owner of a session is not told.
  kAnswersNewcomers = 374,     // Whoever has greeted anew is told what it had asked before.
  kForgetsGreetings = 375,     // With a lost owner the greeting of its next process goes.
  kForgetsNodeRoutes = 376,    // A node that comes back is not told what others subscribe to.
  kWelcomesTooEarly = 377,     // A leader lets owners in before it knows what was committed.
  kReadsBeforeOutboxes = 379,  // Retained messages that shards still bring each other are not read.
  kReadsUnconfirmed = 380,     // They are read without asking the leaders.
  kKeepsGivenUp = 381,         // What clients had published who were let go comes later.
  kKeepsOldAttachment = 378,   // An owner that was given up goes on under its old attachment.
  kHearsOldStatus = 385,       // Of two things that a node says of itself, the last to come counts.
  kHearsLateSpeakers = 386,    // What a client said at QoS 0 before it went elsewhere comes late.
  kOpenDoneTooEarly = 387,     // An Open is done while its client waits for a former owner.
  kLosesQuietTime = 388,       // Whoever follows takes the time of the last entry for the time.
  kTakenToldOnce = 389,        // What a shard has taken of another is said only when it takes it.
  kHearsTheUnwelcome = 390,    // A leader takes a request behind others that it has not read.
  kHearsFormerLeaders = 391,   // What a leader had said before another one led is believed later.
  kReleasesAgain = 392,  // A PUBREL that was repeated ends the next message with its packet id.
  kOverlooksRegistered = 393,  // Whoever comes next leaves a clean client connected.
  kAdmitsTooEarly = 394,       // A new leader does not wait to hear who is connected already.
  // This one is found by tests/storm_sim.
  kIgnoresDelays = 395,  // A node that says that it is late is taken for dead all the same.
  // These are of several nodes too, and found by tests/model.
  kCountsNodeRoutesOnce = 382,  // The first who unsubscribes at QoS 0 does so for all of a node.
  kRoutesOnlyAtLeader = 383,    // Only the fronts of a shard's leader hear what it subscribes to.
  kRetainedOnlyAtLeader = 384,  // Only they hear what it retains.
};

}  // namespace godwit::host
