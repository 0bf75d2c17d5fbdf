// The planted bugs of this room (base/mutant.h). Each is found by the node simulator
// (tests/node_sim), which runs fronts over crashes.
#pragma once

#include <cstdint>

#include "base/mutant.h"

namespace godwit::front {

enum class Mutant : std::uint32_t {
  kPubackBeforeCommit = 401,      // PUBACK does not wait for the shards.
  kPubrecBeforeCommit = 402,      // PUBREC does not wait for the session's shard.
  kSubackBeforeCommit = 403,      // SUBACK of a durable session does not wait for its shard.
  kSessionNeverPresent = 404,     // CONNACK says of every durable session that it is new.
  kSubscriptionsNotTaken = 405,   // A session that goes on gets nothing that is sent at QoS 0.
  kRoutesUnknownAtStart = 406,    // Who subscribed before the start is in no route.
  kRetainedUnknownAtStart = 407,  // What was retained before the start is given to nobody.
  kRetainedReadForgotten = 408,   // A SUBSCRIBE does not say that retained messages follow.
  kGivesLessThanPromised = 409,   // What a shard has for clean sessions goes out at QoS 0.
  kWillsMatchNobody = 410,        // A will is fired without asking who subscribes.
  kLiveHidesRetained = 411,       // A read leaves out what passes here and comes from a shard.
  // Of several nodes. Each is found by tests/cluster_sim.
  kAnswersTwice = 412,        // PUBREC and PUBCOMP go out as often as a shard says it.
  kTrustsOldRoutes = 413,     // Shards are left out by routes that nobody vouches for any more.
  kConfirmsBeforeKept = 414,  // A route is known though retained messages passed it by.
  kFencedTooEarly = 415,      // A client's next connection overtakes what the former has published.
  kForgetsGoodbye = 416,      // A will is published although its client had said DISCONNECT.
  kComesAgainElsewhere = 421,  // What its client had at another node, and was held up to this one.
  kDropsBeyondLimit = 426,     // A node does not retain what another one let in beyond its limit.
  // This one is found by tests/storm_sim.
  kAdmitsEverybody = 427,  // Every session is opened as soon as its client asks.
  // These are of several nodes too, and found by tests/model.
  kRetainedStaysElsewhere = 417,  // What was removed is still given to who subscribes.
  kForgetsWhoPublished = 418,     // Who wants nothing of its own gets it through the log.
  kForgetsRetainFlag = 419,       // What goes through the log to clients at QoS 0 loses RETAIN.
  kEmptyReadHolds = 420,          // A read that finds nothing retained holds back the next one.
  kOvertakesSubscribe = 422,      // A publish does not wait for the SUBSCRIBE in front of it.
  kResumedAsClean = 423,          // A session that is kept no longer is taken for a new one.
};

}  // namespace godwit::front
