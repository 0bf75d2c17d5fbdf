// The settings of a front. They are plain values, and equal for all fronts of a process except for
// `self`.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "base/telemetry/metrics.h"
#include "broker/access/authentication/logins.h"
#include "broker/access/bans.h"
#include "broker/front/common/beat_settings.h"
#include "broker/front/common/memory_use.h"
#include "broker/front/common/offers.h"
#include "broker/front/common/queue_rules.h"
#include "broker/records/shard_mail.h"
#include "broker/routing/process_routes.h"
#include "broker/routing/retained/retained_store.h"
#include "broker/routing/shared_group.h"
#include "broker/session/limits.h"
#include "broker/session/tracing/spans.h"

namespace godwit::tenancy {
class Tenants;
}

namespace godwit::front {

class RateLedger;
class RatePlan;
struct RetainedWrites;

// These limits keep a turn short, so that no client starves the others on its thread.
struct TurnLimits {
  // One connection may send this many packets in a turn, and cause this many deliveries. The rest
  // of its input waits for the next turn.
  std::size_t packets_max = 4'096;
  std::size_t deliveries_max = 16'384;
  // A turn serves this many receivers of one publish; with more, the publish takes several turns.
  // Sending a single message costs about five microseconds, so the default is ten milliseconds.
  std::size_t fanout_receivers_max = 2'048;
};

// These limits bound the publishes that wait to be committed. Beyond a limit, the front stops
// reading from the clients that wait.
struct PendingAckLimits {
  std::size_t waiting_bytes_max = std::size_t{4} << 20U;  // Sum over all clients of a front.
  std::uint32_t waiting_publishes_max = 10'000;           // Limit for each client.
};

// The settings of this node's shards, which hold the persistent sessions.
struct ShardSettings {
  std::uint16_t count = 1;
  NodeId node;  // The id of this node; 0 until a cluster has admitted it.
  // True if other nodes lead some shards. The front then acts only under their leases
  // (shards/held_leases.h), and every session lives in a shard (ADR 0016, 0020).
  bool is_clustered = false;
  // True if the shards have no disk and end with the process. Only the fronts then hold retained
  // messages.
  bool is_in_memory = false;
  // The key of the hash that maps names to shards. It is equal on all nodes of a cluster and never
  // changes. It is secret, because clients choose the names.
  HashKey placement_key;
  // The size of the largest publish that a shard's log accepts.
  std::size_t record_bytes_max = records::kRecordBytesMax;
  // The cluster sends large payloads in pieces, so they do not count for `record_bytes_max`.
  bool sends_pieces = false;
  // The shard of a topic gives retained messages versions, and adds receivers (P-10).
  bool has_versions = false;
  // A read asks only the shards of its topics, because no RETAIN message of a lower level is left.
  bool reads_once = false;
  bool reads_values = false;  // Retained payloads can be read back, so they may leave the memory.
  std::uint64_t writer = 0;   // It is new in each process, and in stamps (P-28) and cursors.
  // This flag is set while the store is nearly full; QoS 1 and 2 publishes are then refused (P-6).
  // Null means that space is never low.
  const std::atomic<bool>* space_is_low = nullptr;
  // The memory used by sessions in shards and their subscriptions. Null means it is not counted.
  const Metric* session_bytes = nullptr;
  // The routes to shards and other nodes. They are required, and outlive the front.
  routing::ProcessRoutes* routes = nullptr;

  [[nodiscard]] bool is_alone_on_disk() const { return !is_clustered && !is_in_memory; }
  [[nodiscard]] bool is_too_large(std::size_t payload_bytes, std::size_t other_bytes) const {
    return payload_bytes + other_bytes > record_bytes_max &&
           (!sends_pieces || other_bytes > record_bytes_max ||
            payload_bytes + other_bytes > records::kRecordBytesMax);
  }
};

// The home of a record's key reports each new value to this port, on its own thread.
class OwnRecords {
 public:
  virtual ~OwnRecords() = default;
  // An empty value removes the record.
  virtual void stored(std::string_view key, std::string_view value) = 0;
};

// The ports of delivery/stages.h outlive the front.
struct StageSettings {
  const Clock* clock = nullptr;        // Without it, no message is timed.
  session::SpanSink* spans = nullptr;  // Without it, no span is made.
  // One in this many publishes without a traceparent begins a trace; 0 means none.
  std::uint32_t untraced_one_in = 0;
};

// These rules apply to the clients of one listener with TLS.
struct TlsRules {
  bool ignores_user_name = false;  // It applies only if the handshake has proven a name.
  bool binds_client_id = false;    // The client id must be the proven user name.
  // It is null until a reload, because until then each handshake has seen the present lists.
  std::shared_ptr<const access::RevokedCertificates> revoked = {};
};

// The messages of these topics get the stamps of fanout/sender_stamp.h.
struct StampRule {
  std::string filter;
};

// These limits are for the delayed messages of the whole cluster.
struct DelayedLimits {
  std::uint32_t messages_max = 0;  // With 0, a topic below $delayed/ is an ordinary one.
  std::size_t bytes_max = std::size_t{256} << 20U;
  std::uint32_t seconds_max = 4'294'967;
};

struct FrontSettings {
  ThreadIndex self;
  std::uint16_t thread_count = 1;
  HashKey hash_key;
  session::SessionLimits limits;
  TurnLimits turn;
  Offers offers;
  std::vector<std::string_view> gateway_prefixes;  // Only the ids of local clients may begin so.
  std::vector<TlsRules> tls_rules;  // The index is the listener's number. The list may be shorter.
  ShardSettings shards;
  PendingAckLimits pending_acks;
  routing::ShareStrategy share_strategy = routing::ShareStrategy::kRoundRobin;
  // If true, members at this node get what is published here for delivery at QoS 0, while they have
  // room. This is no ShareStrategy, because shards store those and it does not concern them.
  bool shares_local_first = false;
  // These limits apply to the whole process; each front enforces the share of its shards.
  routing::RetainedLimits retained;
  // The budget for the queues, write buffers, retained messages and subscriptions of the whole
  // process. A front that is over it refuses CONNECT (0x89), refuses QoS 1 and 2 publishes
  // and new subscriptions (0x97), and drops QoS 0 messages.
  std::size_t memory_budget_bytes = std::size_t{2} << 30U;
  // This object outlives the front. If it is null, every owner of a session can log in.
  const access::Logins* logins = nullptr;
  OwnRecords* own_records = nullptr;         // It outlives the front, and may be null.
  std::shared_ptr<const access::Bans> bans;  // It is null if there are none.
  StageSettings stages = {};
  std::vector<QueueRule> queue_rules = {};
  bool client_events = false;  // If true, the front publishes below $SYS/clients/.
  // This port gives the time of client events.
  std::uint64_t (*milliseconds_since_1970)() = [] { return std::uint64_t{0}; };
  // All fronts of a node have the same object. Without it, a front is held to its share.
  std::shared_ptr<MemoryUse> memory_use = nullptr;
  std::shared_ptr<const RatePlan> rates = nullptr;  // It is null if nothing is limited.
  // All fronts of a node have the same object. `rates` and `tenants` need it.
  std::shared_ptr<RateLedger> rate_ledger = nullptr;
  std::vector<std::string> listener_names = {};
  // This port says whether some leader may tell a connector from a client only by the user.
  std::function<bool()> leaders_go_by_user = nullptr;
  // All fronts of a node have the same object. A front without one makes its own.
  std::shared_ptr<RetainedWrites> retained_writes = nullptr;
  BeatSettings beat = {};
  std::vector<StampRule> stamps = {};
  std::vector<GroupRule> group_rules = {};
  DelayedLimits delayed = {};
  std::uint32_t history_readers_max = 256;                    // This limit is for each front.
  std::shared_ptr<const tenancy::Tenants> tenants = nullptr;  // It is null if none are in use.

  [[nodiscard]] std::string_view listener_name(std::uint16_t number) const {
    return number < listener_names.size() ? listener_names[number] : std::string_view();
  }

  // Returns true if a front that uses this much memory exceeds an eighth of its share of the
  // budget, and all fronts together exceed the budget. docs/internals/overload.md has the resulting
  // bound.
  [[nodiscard]] bool is_over_budget(std::size_t bytes) const {
    if (8 * bytes * thread_count <= memory_budget_bytes) [[likely]] {
      return false;
    }
    if (memory_use == nullptr) {
      return bytes * thread_count > memory_budget_bytes;
    }
    // The fronts do not publish their parts of the routes, which change while a front sleeps.
    const std::size_t routes = shards.routes->bytes_per_reader() * (thread_count - 1U);
    return bytes + routes + memory_use->of_others(self) > memory_budget_bytes;
  }
};

}  // namespace godwit::front
