// The History holds what the clients of a run have sent and seen, and which faults there were. The
// judge reads nothing else. No two events have the same time, and kNever means "not yet".
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "broker/mqtt/codec/packet.h"
#include "tests/sim/cluster/script/plan.h"

namespace godwit::cluster_sim {

inline constexpr Instant kBegin{std::chrono::hours(1)};
// A fault may show for so long after its end: for a lease as its leader counts it, and an election.
inline constexpr Duration kAftermath = std::chrono::seconds(8);
// Without a fault, a message that has entered a node arrives within this time.
inline constexpr Duration kTransit = std::chrono::milliseconds(600);

[[nodiscard]] constexpr Instant later(Instant time, Duration by) {
  return time == kNever ? kNever : time + by;
}

// Sets of places and of shards have a bit for each.
using Bits = std::uint64_t;
inline constexpr Bits kAll = ~Bits{0};
[[nodiscard]] constexpr Bits bit(std::size_t number) { return Bits{1} << number; }

struct Period {
  [[nodiscard]] bool meets(Period other) const {
    return from <= other.until && other.from <= until;
  }

  Instant from;
  Instant until = kNever;
};

struct Trouble {
  enum Kind : std::uint8_t {
    kEnd = 1,    // From the end of a process, or the order to stop, until the next one is ready.
    kDelay = 2,  // A fault of a link, a clock or a disk, or a frozen process.
    kFullDisk = 4,
    kNoLeader = 8,  // The place has no clear link to a working leader of the shards.
    kRules = 16,    // The place's rules keep a member in the shard from its group's messages.
    kRefusal = 32,  // The node has counted a refused publish.
    kCrash = 64,    // A process has ended without a stop, or its stop has run out of time.
    kFault = kEnd | kDelay,
  };
  Kind kind = kDelay;
  Period period;
  Bits places = kAll;
  Bits shards = kAll;
};

// The threads of a node got only a few steps in this tick, so they may have left mail unread.
struct ShortTick {
  Instant at;
  std::size_t place = 0;
};

struct Connection {
  const Line* client = nullptr;  // The line that has introduced the client.
  std::size_t place = 0;
  Instant opened;
  Instant accepted = kNever;
  Instant ended = kNever;
  bool said_goodbye = false;
  Instant goodbye_heard = kNever;  // The broker has read the DISCONNECT, and closed the connection.
  bool is_closed_by_broker = false;
  Instant socket_closed = kNever;  // A lazy client notices it later.
  std::optional<mqtt::ReasonCode> reason = {};
  const Connection* next = nullptr;

  // Returns the next CONNACK of the client. The broker is done with this connection by then (P-22).
  [[nodiscard]] Instant fenced() const;
};

struct Attempt {
  const Connection* connection = nullptr;
  Instant sent;
};

struct Message {
  [[nodiscard]] const Line& client() const { return *attempts.front().connection->client; }
  [[nodiscard]] Instant sent() const { return attempts.front().sent; }
  [[nodiscard]] bool is_resent() const { return attempts.size() > 1; }
  [[nodiscard]] bool is_answered_early() const {
    return qos == 1 && !retain && !is_will && client().has("memory");
  }
  [[nodiscard]] std::string payload() const;

  std::size_t number = 0;
  std::string topic;
  int qos = 0;
  bool retain = false;
  bool removes = false;  // It has no payload, and so no number.
  std::optional<std::chrono::seconds> expires = {};
  bool is_will = false;  // Its one attempt is the CONNECT.
  std::size_t filler = 0;
  std::vector<Attempt> attempts = {};
  Instant taken = kNever;      // PUBACK or PUBREC.
  Instant completed = kNever;  // PUBACK or PUBCOMP; at QoS 0, the broker has read it.
  Instant refused = kNever;
};
[[nodiscard]] std::size_t number_of(ByteView payload);

inline constexpr int kNoQos = -1;

// A SUBSCRIBE or UNSUBSCRIBE.
struct Change {
  std::string filter;
  int qos = kNoQos;
  bool no_local = false;
  Period period;  // From the request to its successful answer.
};

struct Arrival {
  const Message* message = nullptr;  // Null for an empty payload.
  std::string topic;
  Instant at;
  int qos = 0;
  const Connection* connection = nullptr;
  bool is_retained = false;
  bool dup = false;
  std::uint16_t packet_id = 0;
};

// A Cover says what a session's subscriptions have granted for a topic during a period.
struct Cover {
  // A message may have come directly at some time, and from the shard at another.
  [[nodiscard]] bool changes_way() const {
    return floor < 1 && (possible & 1U) != 0 && possible > 1;
  }

  int floor = kNoQos;  // At least this QoS was granted all the time.
  Bits possible = 0;
};

struct Session {
  [[nodiscard]] const std::string& name() const { return client->word(0); }
  [[nodiscard]] Cover cover(const std::string& topic, Period period, bool is_own = false) const;
  [[nodiscard]] Cover cover(const Message& message, Period period) const {
    return cover(message.topic, period, &message.client() == client);
  }
  [[nodiscard]] bool drops() const { return client->has("queue") && !client->has("refuses"); }

  const Line* client = nullptr;
  std::vector<const Connection*> connections = {};
  Instant ended = kNever;
  std::deque<Change> changes = {};
  std::vector<Arrival> arrivals = {};
};

struct Backup {
  Instant began;
  std::string client;  // The arrivals are what this client gets from the restored store.
  std::vector<Arrival> arrivals = {};
};

struct Connector {
  std::string topic;
  Bits shard = 0;
  bool queues_qos0 = false;
  Instant subscribed = kNever;
  std::set<std::string> stored = {};
};

struct History {
  // Returns a time that no other event has.
  [[nodiscard]] Instant stamp() { return last_stamp = std::max(now, last_stamp + Duration(1)); }
  // Returns whether there was such a trouble in the period.
  [[nodiscard]] bool has(unsigned kinds, Period period, Bits places = kAll,
                         Bits shards = kAll) const;
  // Also counts a trouble whose aftermath reaches into the period.
  [[nodiscard]] bool feels(unsigned kinds, Period period, Bits places = kAll,
                           Bits shards = kAll) const {
    const Instant from = period.from - (plan.room == 1 ? kTransit / 4 : kAftermath);
    return has(kinds, {period.from > rested ? std::max(from, rested) : from, period.until}, places,
               shards);
  }
  [[nodiscard]] bool is_below_level_4(Instant time) const {
    return plan.room > 1 && time < level_4_since;
  }
  // Without a fault, a message whose publisher does not wait leaves its lane within this time.
  [[nodiscard]] Duration lane_time() const { return (plan.line.has("tight") ? 20 : 2) * kTransit; }
  // Returns whether the message had an early PUBACK from a process that may have ended with it.
  [[nodiscard]] bool may_end_with_process(const Message& message, Period period) const;
  [[nodiscard]] std::size_t shard_of(std::string_view name) const;
  // Returns null unless a message has exactly this payload.
  [[nodiscard]] const Message* message_with(ByteView payload) const;

  Plan plan;
  Instant now = kBegin;
  Instant last_stamp = kBegin;
  bool was_alone = false;
  bool has_former_node = false;    // A storage node has been replaced or removed.
  Duration drifted{};              // The sum of what the clocks have gained or lost.
  Instant ordered_since = kNever;  // From then on the nodes are a cluster at level 3 or higher.
  Instant level_4_since = kNever;  // Likewise.
  std::vector<Instant> members_changed = {kBegin};  // The times of the states of the members.
  Instant rested = kNever;                          // No earlier fault excuses anything afterwards.
  Instant limits_lifted = kNever;
  Instant healed = kNever;  // Nothing is published afterwards.
  std::deque<Trouble> troubles = {};
  std::deque<ShortTick> short_ticks = {};
  std::deque<Connection> connections = {};
  std::deque<Message> messages = {};
  std::deque<Session> sessions = {};
  std::vector<Backup> backups = {};
  std::optional<Connector> connector = {};
  std::map<std::string, std::size_t> dropped =
      {};  // All processes have counted so many, by reason.
};

[[nodiscard]] bool matches(const std::string& filter, const std::string& topic);

}  // namespace godwit::cluster_sim
