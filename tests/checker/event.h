// The events of clients, one record each. A history is a list of events in the order of one clock,
// and the judge knows nothing else of a run.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <string_view>

namespace godwit::checker {

constexpr std::uint64_t kMillisecond = 1'000'000;  // All times are nanoseconds.
constexpr std::uint64_t kSecond = 1'000 * kMillisecond;
constexpr std::uint8_t kFirstError = 0x80;  // The lowest reason code of an error.

// The purpose of a topic, which decides the rules for its messages.
enum class TopicKind : std::uint16_t {
  kNone,
  kLive,     // Several publishers, wildcards over it.
  kKept,     // Retained, and one client alone writes it.
  kWill,     // Receives the will of the client with that number.
  kShared,   // Read by shared groups.
  kBrief,    // Its messages expire after kBriefSeconds.
  kPassing,  // Retained, with one writer that clears it every other time.
  kCommon,   // Retained, with several writers.
};
[[nodiscard]] constexpr bool is_retained(TopicKind kind) {
  return kind == TopicKind::kKept || kind == TopicKind::kPassing || kind == TopicKind::kCommon;
}
constexpr std::uint32_t kBriefSeconds = 2;
constexpr std::uint16_t kEveryNumber = 0xFFFF;  // In a filter: all topics of the kind.

struct Topic {
  TopicKind kind = TopicKind::kNone;
  std::uint16_t number = 0;

  friend auto operator<=>(const Topic&, const Topic&) = default;  // NOLINT(modernize-use-nullptr)
  [[nodiscard]] bool covers(const Topic& other) const {
    return kind == other.kind && (number == kEveryNumber || number == other.number);
  }
};

enum class What : std::uint8_t {
  kNothing,
  // Events of a connection; `connection` counts a client's connections from 1. kConnecting has
  // `kept_seconds`, `will` and `will_delay_seconds`; `node` is set until the connection ends.
  kConnecting,
  kConnected,    // CONNACK with `reason`, and `present`: Session Present.
  kGoodbye,      // Is about to send DISCONNECT; `will` means that it asks for the will.
  kClosed,       // Closed by the broker if `by_peer`, otherwise by the client.
  kSubscribing,  // Is about to send SUBSCRIBE for `topic`, as a member of `group` if that is not 0.
  kSubscribed,   // SUBACK: `reason` is the granted QoS, or an error.
  kUnsubscribing,
  kUnsubscribed,
  // Events of a publisher, which is also in `publisher`. `sequence` counts its publishes from 1,
  // and `value` counts those of one topic and QoS.
  kPublishing,  // Is about to send it for the first time.
  kRepeating,   // Is about to send it again, with DUP.
  kReceived,    // PUBREC without an error.
  kAnswered,    // The end: PUBACK, PUBCOMP, or PUBREC with an error; `reason`.
  // A receiver got a PUBLISH. At QoS 2 only the first one with its packet id is recorded so.
  kDelivered,
  // QoS 2 on a new connection: the same PUBLISH with DUP, and the PUBREL of an earlier PUBLISH.
  kHeld,
  kReleased,
  kForeign,  // A foreign or damaged message; `reason` is a Damage.
  // Events of the run.
  kFault,   // A fault of `node`, or of several (0); `reason` is a FaultKind.
  kHealed,  // The fault has ended.
  kFinish,  // Clients stop moving and begin nothing new; owed messages must arrive.
  kTour,    // Publishing has ended, and all clients go to `node`.
  kEnd,     // `reason` 0: all awaited messages arrived; 1: some did not arrive in time.
  kHurry,   // A fault is near: publishers are as fast as they are answered until then.
  // Another user has asked `node` for the session of `client`, and got a CONNACK with `reason`.
  kClaimed,
};

enum class Damage : std::uint8_t { kNoStamp = 1, kChecksum, kTopic };

enum class FaultKind : std::uint8_t {
  kKill = 1,
  kStop,
  kPause,
  kCut,
  kSlow,      // The network between nodes, or the nodes in a storm.
  kReset,     // Connections, of clients and of nodes.
  kStranger,  // A program that is not a node speaks to a node.
  kClock,
  kClients,  // Clients disturb each other; no rule is relaxed for the nodes.
  kFlap,     // As kCut, for moments.
};
constexpr std::array<std::string_view, 11> kFaultNames{"fault", "kill",    "stop",  "pause",
                                                       "cut",   "slow",    "reset", "stranger",
                                                       "clock", "clients", "flap"};

struct Event {
  std::uint64_t at_ns = 0;  // CLOCK_MONOTONIC, which all processes of a machine share.
  What what = What::kNothing;
  std::uint8_t qos = 0;
  std::uint8_t reason = 0;
  std::uint8_t node = 0;  // From 1 on.
  std::uint16_t client = 0;
  std::uint16_t publisher = 0;
  std::uint32_t connection = 0;
  std::uint32_t sequence = 0;
  std::uint32_t value = 0;
  Topic topic;
  std::uint16_t packet_id = 0;
  std::uint16_t group = 0;
  bool duplicate : 1 = false;
  bool retain : 1 = false;
  bool present : 1 = false;
  bool will : 1 = false;
  bool by_peer : 1 = false;
  bool fence : 1 = false;   // The last publish of its topic and QoS.
  bool former : 1 = false;  // Came over a connection that the client has left for another one.
  bool clears : 1 = false;  // An empty message, which clears the retained one.
  std::uint8_t will_delay_seconds = 0;
  std::uint16_t kept_seconds = 0;  // Session expiry interval; 0 means a clean session.
};
static_assert(sizeof(Event) == 40, "a record is written as it lies in memory");

}  // namespace godwit::checker
