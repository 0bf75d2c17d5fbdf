// The requests that the fronts of a process send to its shards, and the answers. They are plain
// values, gathered in one batch for each turn.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/containers/shared_text.h"
#include "base/ids.h"
#include "base/time.h"
#include "broker/records/commands/delay.h"
#include "broker/records/commands/history_read.h"
#include "broker/records/session_event.h"

namespace godwit::records {

// No message or command is larger than this limit, which holds the largest packet that
// limits.maximum_packet_size can allow. The limit does not follow that option, because stored
// messages must stay valid when the option is lowered.
inline constexpr std::size_t kRecordBytesMax = std::size_t{244} << 20U;

// The sender of a request chooses a token to recognise the answer. 0 means that no answer is
// wanted.
struct TokenTag;
using Token = StrongId<TokenTag, std::uint64_t>;

// Carries a command of a session, which is never a PublishBatch. The front leaves the attachment of
// an Open empty, and the shard client or the shard replica fills it in.
struct Request {
  ThreadIndex from;
  ShardId shard;
  Token token;
  Command command;
  Instant until = kNever;  // From then on the request is abandoned or out of date.
  bool has_time = false;   // It may wait for company on its way to another node.
};

// A message for a shard's persistent sessions (at QoS 1 or 2), or for its retained messages.
struct Publish {
  ThreadIndex from;  // The front that gets the answer.
  ShardId shard;
  Token token;
  SharedText record;  // A message record; the publishes for several shards share it.
  Instant received =
      kNever;  // The front read it from its client then, under the lease of that time.
  // Unless this is 0, the message is for this shared group of `shard`, which `record` does not name
  // yet. The shard server may send it to a member's shard instead (P-11).
  GroupId group = {};
  bool is_acknowledged = false;  // Its publisher has a PUBACK, so it is never given up (P-16).
  std::optional<ConnectionNumber> connection = {};  // A refusal closes this connection.
  Author author = {};
  // The number of the beat for which it has waited, or 0 (front/shards/beat.h).
  std::uint64_t beat = 0;
};

// Tells a front in a cluster that it has been sent every route of a shard up to this log index, or
// of another node up to this update (broker/shard_server/peers/node_routes.h). The front
// acknowledges by sending it back (P-1).
struct RoutesTold {
  ThreadIndex to;
  Destination of;
  std::uint64_t index = 0;
};

// A subscription of a node's clients whose messages no shard delivers to that node. It covers
// messages published at QoS 0, and all others too if only QoS 0 was granted.
struct NodeRoute {
  TenantId tenant;
  std::string filter;
  bool takes_all = false;  // If false, only messages published at QoS 0 are wanted.
  bool add = true;         // True adds one subscription, false removes one.
  // The shard server adds how many members a shared group has at the node, and how many of them
  // have no room. It repeats the route when these change. 0 members: the node does not say.
  std::uint32_t members = 0;
  std::uint32_t full = 0;
  friend bool operator==(const NodeRoute&, const NodeRoute&) = default;
};
// The home of a shared group reports how many of the members at this node have no room.
struct FullMembers {
  TenantId tenant;
  std::string filter;
  std::uint32_t count = 0;
};
// On a single node, a front reports each connected member of a shared group.
struct MemberHere {
  GroupId group;
  std::uint64_t member = 0;  // It tells the session from all others of the process.
  bool has_left = false;
  // The texts are empty unless the session is in a shard, and takes any message of the group.
  ShardId shard = {};
  std::string client_id = {};
  std::string filter = {};
};
// Done answers this barrier when all fronts of every other reachable node know the routes that were
// sent before it.
struct NodeBarrier {
  ThreadIndex from;
  Token token;
  bool drains = false;  // What was routed before must have arrived too (P-26).
};
// A message for the clients of other nodes. It arrives at most once.
struct NodePublish {
  std::vector<NodeId> nodes;
  std::string record;          // A message record.
  std::uint32_t hand_ons = 0;  // As in ForNode.
};

// Done answers this barrier when every front of this process has been told of all retained messages
// that were acknowledged before it (P-10).
struct RetainedBarrier {
  ThreadIndex from;
  Token token;
  std::optional<ShardId> of;   // If not set, the barrier covers all shards.
  bool covers_queues = false;  // The messages for sessions must have arrived too.
  // The shard of the session that reads. If it is set, each shard of the barrier is asked once, and
  // ReadBegins is the answer.
  std::optional<ShardId> reader = {};
  // Shards that are down are left out, as they are with `reader`. ReadBegins then names them.
  bool skips_down = false;
};

// Reports that a front has lost the sessions of these shards, so their clients may have moved to
// another node. Their publishes that still wait here must not arrive after the publishes that they
// send at the new node (P-22).
struct GivenUp {
  std::vector<ShardId> sessions;
  // Only this front's publishes are given up: the lease may have been renewed since, and other
  // fronts may have new clients.
  ThreadIndex front;
};

// The payload of a large publish that is about to come. Done answers when the other nodes have it,
// or make no progress. Nothing but speed depends on that.
struct PayloadAhead {
  ThreadIndex from;
  Token token;
  SharedText payload;
  Destinations to = {};  // With `groups`, any node may need it, because no member is chosen yet.
};

// Asks for the stored retained message of a topic (docs/internals/retained-on-disk.md).
// RetainedFound answers, unless no replica is reached.
struct RetainedAsk {
  ThreadIndex from;
  std::uint64_t number = 0;
  ShardId shard;
  TenantId tenant;
  std::string topic;
  std::uint64_t version = 0;  // That of the stub.
  std::uint32_t attempt = 0;  // Each attempt goes to the next replica.
};

// A registered client, which only its shard's leader knows, has disconnected (P-12).
struct ClientLeft {
  ShardId shard;
  ConnectionNumber connection;
};

// The mail of one turn of a front. Each kind keeps its order; publishes are handled before
// requests.
struct ShardMail {
  std::vector<Publish> publishes;
  std::vector<NodePublish> node_publishes;
  std::vector<ClientLeft> clients_left;
  std::vector<Request> requests;
  std::vector<RoutesTold> routes_heard;
  std::vector<NodeRoute> node_routes;
  std::vector<FullMembers> full_members;
  std::vector<MemberHere> members_here;
  std::vector<NodeBarrier> node_barriers;
  std::vector<RetainedBarrier> retained_barriers;
  std::vector<GivenUp> given_up;
  std::vector<PayloadAhead> payloads;
  std::vector<RetainedAsk> retained_asks;
  std::vector<HistoryAsk> history_asks;

  [[nodiscard]] bool empty() const {
    return publishes.empty() && node_publishes.empty() && clients_left.empty() &&
           requests.empty() && routes_heard.empty() && node_routes.empty() &&
           full_members.empty() && members_here.empty() && node_barriers.empty() &&
           retained_barriers.empty() && given_up.empty() && payloads.empty() &&
           retained_asks.empty() && history_asks.empty();
  }
  // Keeps the memory.
  void clear();
};

enum class Refusal : std::uint8_t {
  kUnavailable,  // The shard has no leader here, or lost it; the outcome is unknown.
  kBusy,         // Too much work is already waiting.
  kTooLarge,     // The request alone is larger than a log entry can be.
};

// --- answers -------------------------------------------------------------------------------------

// The command is committed and applied. The events that it causes were sent before this answer.
struct Done {
  Token token;
  bool is_extended = false;  // The publish may have more destinations than its front named.
  bool has_time = false;     // As in Request.
};
struct Refused {
  Token token;
  Refusal reason = Refusal::kUnavailable;
};
// A shard takes no more publishes of this connection, so the front closes it (P-27).
struct CutOff {
  ConnectionNumber connection;
};

// Carries a shard's event about a session to the thread that has the session's connection.
struct Told {
  ShardId shard;
  SessionEvent event;
};
// A Delivery that owns its message record, together with the other deliveries of that message.
struct Delivered {
  ShardId shard;
  Delivery delivery;  // Its `record` is empty.
  SharedText record;  // The message record.
  // Time for which the shard has held the message.
  std::chrono::milliseconds age{};
};
// A persistent session of this shard has added or removed a subscription at QoS 1 or 2. Every
// thread gets the route of a shared group. ShardTurn puts other routes into the process's table.
struct RouteTold {
  ShardId shard;
  TenantId tenant;
  std::string filter;
  bool add = true;
  std::uint32_t generation = 0;  // See RoutesSwept.
};

// All routes of a shard or of another node were told anew under this generation, so those of
// earlier generations end. Routes of shared groups have no generation, and are removed one by one.
struct RoutesSwept {
  Destination of;
  std::uint32_t generation = 0;
  std::uint32_t first = 0;  // Generations before this one stay. This ends an unfinished one alone.
};
// A shard in a cluster now stores this record as its topic's retained message; an empty payload
// means that the topic has none any more. The topic's home gets this answer (home_of). On a single
// node the home has the message already, and gets a stub when it is stored.
struct RetainedTold {
  ShardId shard;
  std::string record;
  std::chrono::milliseconds age{};  // Time that has passed since the lifetime began.
};
struct RetainedFound {
  std::uint64_t number = 0;
  std::string record;      // It is empty if the replica has none.
  bool is_as_far = false;  // The replica has had the version of the stub.
};
// Reports a route change like RouteTold, but for a subscription of another node's clients.
struct NodeRouteTold {
  NodeId node;
  NodeRoute route;
  std::uint32_t generation = 0;
};
// Says when the leases of a front in a cluster expire for this shard unless they are renewed. Every
// thread gets this answer about twice a second.
struct LeaseState {
  ShardId shard;
  // The attachment has ended since the last answer, so the sessions of that time are lost.
  bool is_interrupted = false;
  // From this time on, clients with sessions in the shard are suspended, because another process
  // may own the sessions (P-7).
  Instant fresh_until = Instant::min();
  // From this time on, they are disconnected.
  Instant owns_sessions_until = Instant::min();
  // From this time on, every publish at QoS 1 or 2 goes to the shard as if it matched (P-1).
  // If it lies beyond the other times, witnesses vouch for a shard that has no leader.
  Instant knows_routes_until = Instant::min();
  Epoch closed_below = {};  // A cutoff has ended the connections with a lower epoch.
  // While the shard is down, publishes leave out its clean sessions until this time (P-31).
  Instant skips_clean_until = Instant::min();
  bool is_excluded = false;  // An operator lets them leave out all its sessions and groups.
  bool is_full = false;      // No majority of its voters has disk space (P-6).

  [[nodiscard]] bool is_down(Instant now) const {
    return now >= owns_sessions_until && now < knows_routes_until;
  }
  [[nodiscard]] bool skips(bool is_clean, Instant now) const {
    return is_down(now) && (is_excluded || (is_clean && now < skips_clean_until));
  }
};
// Tells every front the id of its node. A node that starts with an empty directory is given one
// before it accepts a client (P-18).
struct NodeNamed {
  NodeId node;
};
// Tells every front of a cluster what the feature level allows, at the start and after a rise.
struct FeaturesTold {
  bool sends_pieces = false;
  bool has_versions = false;
  std::uint64_t process = 0;  // Random bits that tell this process from all others.
};

// Retained messages up to these versions are on this node, and later ones come to the reader live.
struct ReadBegins {
  static constexpr std::uint64_t kDown = UINT64_MAX - 1;  // The version of a shard that is down.
  Token token;
  std::vector<std::uint64_t> versions;  // By shard, or only that of RetainedBarrier::of.
};
[[nodiscard]] inline std::vector<ShardId> down_in(const std::vector<std::uint64_t>& versions) {
  std::vector<ShardId> shards;
  for (std::size_t shard = 0; shard < versions.size(); ++shard) {
    if (versions[shard] == ReadBegins::kDown) {
      shards.emplace_back(static_cast<std::uint16_t>(shard));
    }
  }
  return shards;
}

// The node has more than its share of the cluster's clients, so the front sends some away.
struct MoveClients {
  // A client may be moved once, if it was connected at the first message with this id. 0 ends that.
  std::uint64_t rebalance = 0;
  std::uint32_t count = 0;
  std::string server_reference;  // Where they should go; it may be empty.
};
// A message on this shard's lane to this node, for the node's clean sessions (P-3). The front
// acknowledges these messages in order, by requests with OutboxDone.
struct ForNode {
  ShardId shard;
  // 0 means that a front of another node sent the message and expects no acknowledgement.
  LaneSequence sequence;
  std::string record;
  // The message was in transit before this process attached. The clean sessions of that time are
  // gone, and the persistent sessions already have the message.
  bool is_old = false;
  // Time for which the message has been delayed since it was published.
  std::chrono::milliseconds age{};
  // So many nodes have handed on this message of a shared group, because no member there took it.
  std::uint32_t hand_ons = 0;
};
// Asks a front to match a will and to reply by a request with WillFire.
struct WillToMatch {
  ShardId shard;
  SessionNumber session;
  WillNumber will;
  std::string client_id;  // The client that the will belongs to.
  std::string user_name;  // The user as whom the will is published.
  std::string record;
  bool by_password = false;  // No certificate has proven the user name.
  access::Grant grant = {};
  bool is_dropped = false;  // This dead letter must reach nobody.
  Delayed delayed = Delayed::kNo;
};

using Answer = std::variant<Done, Refused, Told, Delivered, RouteTold, RetainedTold, NodeRouteTold,
                            RoutesTold, LeaseState, NodeNamed, MoveClients, ForNode, WillToMatch,
                            ConnectionLost, FeaturesTold, ReadBegins, RoutesSwept, CutOff,
                            RetainedFound, HistorySlice, DelayedUse>;

// Returns the thread that holds the retained messages of a shard's topics in memory.
[[nodiscard]] constexpr ThreadIndex home_of(ShardId shard, std::uint16_t thread_count) {
  return ThreadIndex(static_cast<std::uint16_t>(shard.value() % thread_count));
}

struct Answers {
  struct One {
    ThreadIndex to;
    Answer answer;
    NodeId node = {};  // The node of that thread; 0 means this process.
  };
  std::vector<One> all;

  // Appends an answer that the caller fills in.
  [[nodiscard]] Answer& add(ThreadIndex to, NodeId node);
  template <class Kind>
  void tell(ThreadIndex to, Kind&& answer, NodeId node = {}) {
    add(to, node) = std::forward<Kind>(answer);
  }
  void tell_every(std::uint16_t thread_count, const Answer& answer);
  // Addresses a copy to each thread, because each thread acknowledges separately.
  void tell_every(std::uint16_t thread_count, RoutesTold routes);
};

}  // namespace godwit::records
