// These are the planted bugs of this room (base/mutant.h). The session simulator
// (tests/sim/session) finds each of them; `./dev mutants` prints the seed that finds it.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::shard {

enum class Mutant : std::uint32_t {
  kReusesPacketId = 301,          // A packet id that is in flight is assigned again.
  kForgetsQos2Id = 302,           // A QoS 2 packet id is not remembered: a repeat is published.
  kQos2IdNotWritten = 303,        // A QoS 2 packet id is remembered, but not written to a row.
  kPublishesRepeats = 304,        // A message that a lane repeats is published again.
  kWindowEndsAtClose = 305,       // Messages in flight are lost when the connection ends.
  kNewIdsOnReconnect = 306,       // Messages in flight are resent with other packet ids.
  kPubrecNotWritten = 307,        // A PUBREC changes the window, but no row.
  kQueueHeadNotWritten = 308,     // Rows that have left the queue come back after a restart.
  kWillLostWithOwner = 309,       // The wills of a process that died are not published.
  kWillFiresTwice = 310,          // A will is not forgotten when it is published.
  kWillAfterDisconnect = 311,     // A will is published after a normal DISCONNECT.
  kOutboxNotWritten = 312,        // Messages in an outbox are forgotten at a restart.
  kSubscriptionNotWritten = 313,  // A subscription is forgotten at a restart.
  kOnePageWritten = 314,          // Only the first page of a long queue is written.
  kBlockNumbersReused = 315,      // After a restart new bodies take the numbers of old ones.
  kBodyFreedEarly = 316,          // A body is freed when its first receiver acknowledges it.
  kAcksWithoutWindow = 317,       // An acknowledged message stays in the store's window.
  kStateNotRead = 318,            // Windows are not read at a start.
  kLaneNotWritten = 319,          // The positions of lanes are forgotten at a restart.
  kRetainedNotWritten = 320,      // A retained message is forgotten at a restart.
  kRetainedStays = 321,           // An empty payload does not remove the retained message.
  kWindowExpires = 322,           // A message in flight is not resent if it has expired.
  kNeverExpires = 323,            // A message that has expired in a queue is sent.
  kIgnoresReadErrors = 324,       // An error while a table is scanned is ignored.
  kTakesLaneGaps = 325,           // A batch that leaves a gap in its lane is accepted.
  kWillNotWritten = 326,          // A will that waits is forgotten at a restart.
  kFormerOwnersCount = 327,       // A connection that was taken over can still act.
  kOpensBeforeFenced = 328,       // A session is handed over before its former owner confirms.
  kOutboxStartsAnew = 329,        // The sequences of an outbox restart at 1 after a restart.
  kAssignedStays = 330,           // A message stays with its group when a member gets it.
  kReturnIsLost = 331,            // A message that a member cannot take is not returned.
  kRetainedAfterNewer = 332,      // A retained message follows a newer one of its topic.
  kMemberNeverAway = 334,         // A member of a shared group gets messages while away.
  kFinishedNotTold = 335,         // A group is not informed that a member has finished messages.
  kExpiredKeepsRoom = 336,        // A message that expires in transit still counts for its member.
  kForbiddenIsLost = 337,         // A message that a member may not see goes to no other member.
  kAsideForever = 338,            // Messages that a group has set aside are not offered again.
  kOpensAgain = 340,              // A repeated Open opens the session again.
  kForgetsFormers = 341,          // An Open waits only for a clean session's last connection.
  kServesStrangers = 342,         // Any user who knows the client id gets the session.
  kReadsFromTheStart = 343,       // A read of retained messages restarts with each connection.
  kPayloadUseNotWritten = 344,    // A restart forgets that a message refers to a large payload.
  kSlicesStartAnew = 345,         // A resent broadcast goes again to sessions that have it.
  kLostOwnerForgotten = 346,      // A restart leaves the last sessions of a dead node connected.

  // tests/sim/scenarios finds these bugs.
  kStraightNeverCounts = 642,  // A group never learns what a member has got straight.
  kStraightIsLost = 645,       // A message that comes straight to a member without room is lost.
  kKeyIsAnsweredEarly = 664,   // The next request can overtake one with an Idempotency-Key.

  // tests/sim/cluster finds these bugs.
  kGrantNotWritten = 702,        // The row of a session lacks the grant for its queue and its will.
  kTakesCutOff = 709,            // A batch is taken although its process has missed a cutoff.
  kCutoffsSurviveRestore = 710,  // A restored or converted store keeps its cutoffs.
  kOlderLiveHides = 714,         // A live message hides a newer retained one from a read.
  kSupersededComesBack = 715,    // A late value at QoS 0 replaces the write that has reacted to it.
  kAllRoutesAreClean = 725,      // Publishes leave out the persistent sessions of a lost shard too.
  kQueuedStraightIsLost = 740,   // A member drops the straight messages that it should give back.
  kEveryQueueTakesQos0 = 744,    // A session gets QoS 0 from its queue too, without the choice.
  kFullGroupDrops = 746,         // A group that should refuse drops its oldest message.
  kJoinsFirstPartOnly = 747,     // The other parts of a group never hear of a member.
  kEveryPartTakes = 748,         // The part of a connector takes all topics that reach its shard.
  kBarePartEnds = 752,           // A part drops its backlog with its last member, whoever stays.
  kDelayedComesEarly = 754,      // A replica that has restarted takes each delayed message for due.
};

}  // namespace godwit::shard
