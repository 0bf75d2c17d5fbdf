// What the fronts of a process ask its shards, and what they are told. Values, gathered in batches
// a turn.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "broker/records/session_event.h"

namespace godwit::records {

// No message or command is larger than this. It holds the largest packet that
// limits.maximum_packet_size can allow. It does not follow that option, because stored messages
// outlive a lower setting.
inline constexpr std::size_t kRecordBytesMax = std::size_t{244} << 20U;

// The asker's own, to know an answer by. 0: no answer is wanted.
struct TokenTag;
using Token = StrongId<TokenTag, std::uint64_t>;

// A command of a session. Attachments are filled in by the shard's seat; PublishBatch is not one of
// these.
struct Request {
  ThreadIndex from;
  ShardId shard;
  Token token;
  Command command;
  Instant until = kNever;  // Then nobody waits for it any more, or it is not true any more.
};

// A message for the durable subscribers of a shard, at QoS 1 or 2, or for its retained messages.
struct Publish {
  ThreadIndex from;  // Who is answered.
  ShardId shard;
  Token token;
  std::string record;  // A message record.
};

// A front of several nodes has been told of every route of a shard up to this entry, or of another
// node up to this word (host/node_routes.h), and says so by saying it back (P-1).
struct RoutesTold {
  ThreadIndex to;
  Destination of;
  std::uint64_t index = 0;
};

// What is connected to a node subscribes to this, and no shard brings it there: what is published
// at QoS 0, and all the rest too if no more than that was granted.
struct NodeRoute {
  TenantId tenant;
  std::string filter;
  bool takes_all = false;  // False: only what is published at QoS 0.
  bool add = true;         // One subscription more, or one less.
  friend bool operator==(const NodeRoute&, const NodeRoute&) = default;
};
// Answered by Done when all fronts of every other node that can be reached know the routes before
// it.
struct NodeBarrier {
  ThreadIndex from;
  Token token;
};
// A message for what is connected to other nodes, which comes at most once.
struct NodePublish {
  std::vector<NodeId> nodes;
  std::string record;  // A message record.
};

// Answered by Done when every front of this process has been told of all retained messages that
// were acknowledged before it (P-10).
struct RetainedBarrier {
  ThreadIndex from;
  Token token;
  std::optional<ShardId> of;  // Nothing: of all shards.
};

// Leave to own the sessions of a shard has ended, and their clients may be elsewhere: what they
// have published here and nobody has taken is not to come behind what they say there (P-22).
struct GivenUp {
  ShardId sessions;
  // That of this front only: leave may have come back since, and others may have new clients.
  std::optional<ThreadIndex> of_front;
};

// A client that only the leader of its shard knows is not connected any more (P-12).
struct ClientLeft {
  ShardId shard;
  ConnectionNumber connection;
};

// Of one turn of a front. Each kind keeps its order; what was published is taken in before what was
// asked.
struct ShardMail {
  std::vector<Publish> publishes;
  std::vector<NodePublish> node_publishes;
  std::vector<ClientLeft> clients_left;
  std::vector<Request> requests;
  std::vector<RoutesTold> routes_heard;
  std::vector<NodeRoute> node_routes;
  std::vector<NodeBarrier> node_barriers;
  std::vector<RetainedBarrier> retained_barriers;
  std::vector<GivenUp> given_up;

  [[nodiscard]] bool empty() const {
    return publishes.empty() && node_publishes.empty() && clients_left.empty() &&
           requests.empty() && routes_heard.empty() && node_routes.empty() &&
           node_barriers.empty() && retained_barriers.empty() && given_up.empty();
  }
  // Keeps the memory.
  void clear() {
    publishes.clear();
    node_publishes.clear();
    clients_left.clear();
    requests.clear();
    routes_heard.clear();
    node_routes.clear();
    node_barriers.clear();
    retained_barriers.clear();
    given_up.clear();
  }
};

enum class Refusal : std::uint8_t {
  kUnavailable,  // The shard has no leader here, or lost it: what became of it is unknown.
  kBusy,         // Too much waits already.
  kTooLarge,     // Alone more than an entry of the log can hold.
};

// --- answers -------------------------------------------------------------------------------------

// The command is committed and applied; what follows from it has been told before.
struct Done {
  Token token;
};
struct Refused {
  Token token;
  Refusal reason = Refusal::kUnavailable;
};
// What the shard says of a session, to the thread that has its connection.
struct Told {
  ShardId shard;
  SessionEvent event;
};
// A Delivery, with a message that lives on.
struct Delivered {
  ShardId shard;
  Delivery delivery;   // Without its record,
  std::string record;  // which is here.
  // For how long its shard has had it.
  std::chrono::milliseconds age{};
};
// A durable session of this shard subscribes at QoS 1 or 2, or does so no more. To every thread.
struct RouteTold {
  ShardId shard;
  TenantId tenant;
  std::string filter;
  bool add = true;
};
// A shard of several nodes keeps this as its topic's retained message from now on; with an empty
// payload the topic has none any more. To the topic's home (home_of).
struct RetainedTold {
  ShardId shard;
  std::string record;
  std::chrono::milliseconds age{};  // Since when its lifetime counts.
};
// The same of what is connected to another node.
struct NodeRouteTold {
  NodeId node;
  NodeRoute route;
};
// Until when a front of several nodes may go on without another word of this. To every thread,
// about once a second.
struct Standing {
  ShardId shard;
  // From then on clients whose sessions are there are closed: others may own them (P-7).
  Instant owns_sessions_until = Instant::min();
  // From then on every publish at QoS 1 or 2 goes there, as if it matched (P-1).
  Instant knows_routes_until = Instant::min();
};
// A message of this shard's lane to this node: for its clean sessions (P-3). To be answered, in
// order, by a request with OutboxDone.
struct ForNode {
  ShardId shard;
  LaneSequence sequence;  // 0: it comes from a front of another node, and nobody waits for a word.
  std::string record;
  // It was on its way before this process: nobody of then is left but durable sessions, and these
  // have it.
  bool is_old = false;
  // Since it was published, as far as it was held up.
  std::chrono::milliseconds age{};
};
// To be matched, and answered by a request with WillFire.
struct WillToMatch {
  ShardId shard;
  SessionNumber session;
  WillNumber will;
  std::string client_id;  // Whose will it is,
  std::string user_name;  // and as whom it is published.
  std::string record;
};

using Answer = std::variant<Done, Refused, Told, Delivered, RouteTold, RetainedTold, NodeRouteTold,
                            RoutesTold, Standing, ForNode, WillToMatch>;

// The thread that has the retained messages of a shard's topics in memory.
[[nodiscard]] constexpr ThreadIndex home_of(ShardId shard, std::uint16_t thread_count) {
  return ThreadIndex(static_cast<std::uint16_t>(shard.value() % thread_count));
}

struct Answers {
  struct One {
    ThreadIndex to;
    Answer answer;
    NodeId node = {};  // Whose thread it is; 0: of this process.
  };
  std::vector<One> all;

  void tell(ThreadIndex to, Answer answer, NodeId node = {}) {
    all.push_back({to, std::move(answer), node});
  }
  void tell_every(std::uint16_t thread_count, const Answer& answer) {
    for (std::uint16_t thread = 0; thread < thread_count; ++thread) {
      tell(ThreadIndex(thread), answer);
    }
  }
  // Each says for itself that it has heard.
  void tell_every(std::uint16_t thread_count, RoutesTold routes) {
    for (std::uint16_t thread = 0; thread < thread_count; ++thread) {
      routes.to = ThreadIndex(thread);
      tell(routes.to, routes);
    }
  }
};

}  // namespace godwit::records
