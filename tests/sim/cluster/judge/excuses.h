// The judge lets a loss, a repeat or a swap pass only for one of these reasons, and counts it. Each
// quotes the page of docs/ that tells users so, and a test looks the quotations up.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace godwit::cluster_sim {

// The enumerators are in the order of kExcuses.
enum class Excuse : std::uint8_t {
  kSessionEnded,
  kQueueFull,
  kExpired,
  kUncounted,
  kWillWithoutRoom,
  kEarlyAnswer,
  kEarlyAnswerLate,
  kEarlyAnswerInBackup,
  kLostAtQos0,
  kRepeatAtQos1,
  kBothWays,
  kRefusalSwaps,
  kUnacknowledged,
  kMixedRetain,
  kLateRetainedAtQos0,
  kNoCommonOrder,
  kPreviousComesBack,
  kConnectOvertakes,
  kStaleConnect,
  kMemberTookIt,
  kRoutesFollow,
  kFirstMember,
  kWillAtStop,
  kWillInSlowStop,
  kGoodbyeLost,
  kOnlyConnected,
  kBelowLevel4,
  kNoMajority,
  kFurtherFault,
  kReplicasBehind,
  kRetainedInFlight,
  kLostForOthers,
  kThreeWitnesses,
  kRetainedWillWaits,
  kDrainEnds,
  kSourceIsLost,
  kWallClockAhead,
  kOpenBehindBacklog,
};

struct Quotation {
  Excuse excuse;
  std::string_view page;
  std::string_view words;
};
inline constexpr auto kExcuses = std::to_array<Quotation>({
    {Excuse::kSessionEnded, "durability.md", "A clean session ends with its connection."},
    {Excuse::kQueueFull, "durability.md", "drops its oldest message, unless it"},
    {Excuse::kExpired, "durability.md", "The Message Expiry Interval has passed."},
    {Excuse::kUncounted, "durability.md", "Counters begin at 0 with each process."},
    {Excuse::kWillWithoutRoom, "operations/limits.md",
     "After that they are dropped for all subscribers"},
    {Excuse::kEarlyAnswer, "durability.md", "a crash may lose the latest messages"},
    {Excuse::kEarlyAnswerLate, "durability.md",
     "They may then follow what their publisher has sent at another node meanwhile."},
    {Excuse::kEarlyAnswerInBackup, "operations/backup.md", "so its last messages may be missing"},
    {Excuse::kLostAtQos0, "clustering.md", "those in transit are lost when a node or a link fails"},
    {Excuse::kRepeatAtQos1, "durability.md", "At QoS 1 a message may come twice after a failure"},
    {Excuse::kBothWays, "durability.md", "a message may come twice, once at QoS 0 and once above"},
    {Excuse::kRefusalSwaps, "durability.md",
     "A message that was refused with 0x97 takes the place of its resend"},
    {Excuse::kUnacknowledged, "durability.md",
     "may reach *some* subscribers although its publisher never saw the acknowledgement"},
    {Excuse::kMixedRetain, "clustering.md", "A client mixes RETAIN and plain messages on a topic"},
    {Excuse::kLateRetainedAtQos0, "clustering.md",
     "A retained message that is delivered at QoS 0 reaches it twice, or late."},
    {Excuse::kNoCommonOrder, "clustering.md",
     "arrive before it is stored, and concurrent publishers have no common order"},
    {Excuse::kPreviousComesBack, "durability.md",
     "previous retained message of the topic may come back"},
    {Excuse::kConnectOvertakes, "operations/threads.md",
     "A CONNECT may overtake the DISCONNECT that its client has just sent"},
    {Excuse::kStaleConnect, "clustering.md", "it is disconnected once more"},
    {Excuse::kMemberTookIt, "durability.md",
     "A message at QoS 2 ends with the session or the rights "
     "of the member to which it was sent."},
    {Excuse::kRoutesFollow, "clustering.md",
     "Those of the first moment after its CONNACK may miss a client that resumes its session"},
    {Excuse::kFirstMember, "clustering.md",
     "Until its SUBACK, a new member may get messages at QoS 0."},
    {Excuse::kWillAtStop, "clustering.md",
     "one that reconnects at once may get them a second time"},
    {Excuse::kWillInSlowStop, "clustering.md",
     "So may one that is still connected when their shard publishes them"},
    {Excuse::kGoodbyeLost, "durability.md",
     "If the node loses its lease or stops before that, the will is published"},
    {Excuse::kOnlyConnected, "durability.md", "messages go to connected clients only"},
    {Excuse::kBelowLevel4, "operations/upgrade.md",
     "Below level 4, a cluster has these weaknesses"},
    {Excuse::kNoMajority, "clustering.md", "In any other cluster, durable publishing stops."},
    {Excuse::kFurtherFault, "clustering.md",
     "A third failure or a change of members in the seconds before may leave too few witnesses"},
    {Excuse::kReplicasBehind, "clustering.md",
     "and a surviving replica of the shard has its last subscription"},
    {Excuse::kRetainedInFlight, "clustering.md",
     "gets its PUBCOMP when the shard returns, and may hold up that client until then"},
    {Excuse::kLostForOthers, "clustering.md",
     "Its clients are disconnected then, also at nodes that still reach it."},
    {Excuse::kThreeWitnesses, "clustering.md", "there are only three witnesses, and all must run"},
    {Excuse::kRetainedWillWaits, "clustering.md",
     "is published when the shard returns, to those who are subscribed then"},
    {Excuse::kDrainEnds, "operations/limits.md",
     "the wait ends after at most 2 s for each direction of change"},
    {Excuse::kSourceIsLost, "clustering.md",
     "takes no new messages until that one is back or excluded"},
    {Excuse::kWallClockAhead, "delayed.md", "shortens the delay by as much as that is ahead"},
    {Excuse::kOpenBehindBacklog, "operations/limits.md",
     "also while the publishes of its former connection still wait in an overloaded shard"},
});

}  // namespace godwit::cluster_sim
