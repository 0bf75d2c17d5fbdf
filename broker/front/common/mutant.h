// These are the planted bugs of this room (base/mutant.h). Unless noted otherwise, the cluster
// simulator (tests/sim/cluster), which runs fronts through crashes, finds each of them.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::front {

enum class Mutant : std::uint32_t {
  kPubackBeforeCommit = 401,      // PUBACK does not wait for the shards.
  kPubrecBeforeCommit = 402,      // PUBREC does not wait for the session's shard.
  kSubackBeforeCommit = 403,      // SUBACK does not wait for the session's shard.
  kSessionNeverPresent = 404,     // CONNACK reports every persistent session as new.
  kSubscriptionsNotTaken = 405,   // A resumed session gets no messages at QoS 0.
  kRoutesUnknownAtStart = 406,    // Subscriptions from before the start get no route.
  kRetainedUnknownAtStart = 407,  // Retained messages from before the start are not loaded.
  kRetainedReadForgotten = 408,   // A SUBSCRIBE does not say that retained messages follow.
  kGivesLessThanPromised = 409,   // A shard's messages for clean sessions go out at QoS 0.
  kWillsMatchNobody = 410,        // A will is published without a lookup of its subscribers.
  kLiveHidesRetained = 411,       // A retained read skips topics that a shard may deliver.
  // These bugs need several nodes. tests/sim/cluster finds each of them.
  kAnswersTwice = 412,         // PUBREC and PUBCOMP go out for each reply of a shard.
  kTrustsOldRoutes = 413,      // Routes whose lease has expired are used to skip shards.
  kConfirmsBeforeKept = 414,   // A route is confirmed before retained messages are stored.
  kFencedTooEarly = 415,       // A client's new connection overtakes its earlier publishes.
  kForgetsGoodbye = 416,       // A will is published although its client sent DISCONNECT.
  kComesAgainElsewhere = 421,  // A client gets a delayed message that it had at another node.
  kDropsBeyondLimit = 426,     // A full node drops a retained message that another accepted.
  // tests/sim/storm finds this bug.
  kAdmitsEverybody = 427,  // Every session is opened as soon as its client asks.
  // These bugs need several nodes too. tests/model finds them.
  kRetainedStaysElsewhere = 417,  // A removed retained message still goes to new subscribers.
  kForgetsWhoPublished = 418,     // A No Local subscriber gets its own message through the log.
  kForgetsRetainFlag = 419,       // A message through the log to QoS 0 clients loses RETAIN.
  kEmptyReadHolds = 420,          // A read that finds nothing retained holds back the next one.
  kOvertakesSubscribe = 422,      // A publish does not wait for an earlier SUBSCRIBE.
  kResumedAsClean = 423,          // A session resumed with expiry 0 is treated as a new one.
  // These bugs break P-24. tests/sim/cluster finds them.
  kLiveBesideKept = 620,      // Live copies do not pass the shard of their retained topic.
  kChangesWayAtOnce = 621,    // A publish does not wait for earlier ones that took the other way.
  kResendPassesLimits = 703,  // A resend at QoS 2 is accepted at any limit.
  kClosesOldWayAtOnce = 705,  // A change between QoS 0 and above loses what is on its way.
  kReadsWhatComesLive = 719,  // A read brings a value whose predecessors are still to come live.
  kTwoWaysAtOnce = 720,       // A single node routes the RETAIN messages of a topic on any way.
  kReadsBeforeDetours = 721,  // On a single node, a read overtakes a value in an outbox.
  kReadsLostShard = 734,      // A read takes the values of a lost shard as this node has them.
  kForgetsLostShard = 735,    // A read never gets the values of a shard that was down.
  kPubrecsSwap = 739,         // A PUBREC overtakes one whose reply was lost between nodes.
  kOvertakesHeld = 741,       // A publish overtakes those of its lane that wait for the beat.
  kSendsStubs = 750,          // A read sends a retained message without its payload.
  kSkipsUnreadValues = 751,   // A read leaves out a retained message whose payload does not come.
  kFillsWidestParts = 749,    // A group's messages go to parts that some of its members are not in.
  kHistorySkipsAtRepeat = 753,  // A reader of a history loses a message when it repeats an ask.
  kMountSeemsChanged = 756,     // A tenant's session ends with its queue when it is resumed.
  kClosesBeforeAnswers = 757,   // A refusal closes a client before its earlier PUBACKs.
  kExpiresUncounted = 758,      // A message that expires on its way to a node is not counted.
  kCursorsRepeat = 759,         // A reader of a history takes a slice for the node's last process.
  kPassesUnsafeOwnWrite = 761,  // A client's own write hides a value from its read, and then fails.
  kClaimsWithoutCredit = 763,   // A shard gives up QoS 2 messages that a clean member cannot take.
  kHoldCountsAsSilence = 764,   // The keep alive ends a client whose input has just been resumed.
};

}  // namespace godwit::front
