// The messages about shards that two processes of a cluster exchange: requests from fronts to a
// shard's leader on another node, the leader's replies, and messages from shard to shard. One
// peer batch holds everything that a turn has for one node.
//
// These types are plain values. broker/shard_server/peers/peer_sessions.h explains their order.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "broker/records/payload_ref.h"
#include "broker/records/peers/group_hint.h"
#include "broker/records/peers/node_status.h"
#include "broker/records/peers/outage.h"
#include "broker/records/peers/outline.h"
#include "broker/records/peers/witness.h"
#include "broker/records/shard_mail.h"

namespace godwit::records {

// A process sends this when it wants to own sessions of a shard, or may have missed something from
// the shard's leader. The leader replies with AttachReply and resends everything that is pending.
struct AttachRequest {
  ShardId shard;
  // The process's clients that the previous leader had registered, each as an Open (P-12).
  std::vector<Open> clients = {};
};
// Tells the leader that a registered client has disconnected.
struct Unregistered {
  ShardId shard;
  std::uint64_t client_hash = 0;
  Epoch epoch;  // Open::registered.
};
struct AttachReply {
  ShardId shard;
  Attachment attachment;  // The process opens sessions under this attachment from now on.
  LaneSequence taken;     // Last message that the shard has taken from the process's lane.
  LaneSequence last_extended = {};  // As in LaneRow.
};

// Carries messages to a shard, on the lane of a process or of another shard (P-2).
struct LaneBatch {
  ShardId to;
  PublishBatch batch;
  bool is_on_beat = false;  // All its messages have waited for a beat.
};
// Reports that a shard has taken a lane up to `sequence`. If `is_taken` is false, the shard has
// refused a batch because it expects `sequence` next.
struct LaneStatus {
  ShardId of;
  LaneId lane;
  LaneSequence sequence;
  bool is_taken = true;
  // If there are any, the batch is refused because its process has not applied these (P-27).
  Cutoffs cutoffs = {};
  LaneSequence last_extended = {};  // As in LaneRow.
};

// Allows a process to own sessions of a shard and to rely on its routes for a few more seconds
// (P-7, P-1).
struct Lease {
  ShardId shard;
  std::uint64_t request = 0;  // The PeerBatch::lease_request that this lease answers.
  // The lease covers the routes as of this log index. 0 means that it covers no routes, because a
  // SUBSCRIBE waits for this node to learn a route.
  std::uint64_t routes = 0;
  Attachment attachment;    // Attachment of the requesting process; 0 if it has none (yet).
  DelayedUse delayed = {};  // It is news for a node without a replica, and no part of the promise.
  ShardTime time = {};      // The shard's time at the grant (P-14). An earlier version sends 0.
  std::chrono::milliseconds waited = {};  // The request had arrived at least so long before.
};
// Tells the leader that all fronts of a process know the shard's routes up to this entry.
struct RoutesKnown {
  ShardId shard;
  std::uint64_t index = 0;
};

// Asks a shard's leader for the log index up to which the state must be applied to hold everything
// that was acknowledged before this query. The leader replies once a quorum has confirmed its
// leadership after the query.
struct ReadQuery {
  ShardId shard;
  std::uint64_t number = 0;  // Chosen by the sender.
  // A node without a replica cannot see the shard's outboxes, so the leader waits for it: until
  // other shards have taken these of the messages that it has for them (P-10).
  enum class Behind : std::uint8_t { kNothing, kRetained, kAll };
  Behind behind = Behind::kNothing;
  // From feature level 4 on: the sessions that read are in this shard. The leader replies when its
  // earlier live copies for that shard and for the sender have arrived.
  std::optional<ShardId> reader = {};
};
struct ReadIndex {
  ShardId shard;
  std::uint64_t number = 0;
  std::uint64_t index = 0;
  std::optional<ShardId> reader = {};
  std::uint64_t version = 0;  // Higher versions come to the readers live.
};

// Carries a QoS 0 message to a node that its writer cannot reach, through exactly one node that
// reaches both (P-20). The writer's later direct batches have `peer_epoch` or a higher epoch, so
// the receiver can tell which came first (broker/shard_server/peers/peer_sessions.h).
struct Relayed {
  NodeId from;
  NodeId to;
  LaneId process;                // The process of `from`.
  std::uint64_t peer_epoch = 0;  // Epoch of the peer session that `from` tries to open with `to`.
  std::string record;
  std::chrono::milliseconds age{};  // As ForNode::age.
  // It rises with each message that the process has relayed. Versions before 0.4.0 send 0.
  std::uint64_t number = 0;
};

// The routes for which clients of the writer's node want messages from other nodes.
struct NodeRoutes {
  // The full set of routes is sent in slices, sorted by tenant, filter and takes_all, because a
  // million routes in one peer batch would block the reader for seconds. A slice covers the range
  // after the previous slice's last route, up to its own last route. In that range it replaces the
  // routes that the reader has from the writer.
  struct Slice {
    bool is_first = false;
    bool is_last = false;
    std::vector<NodeRoute> routes;
  };

  std::uint64_t version = 0;  // Version including these routes; 0 means that there is no update.
  std::optional<Slice> slice;
  std::vector<NodeRoute> changes;  // Changes that are newer than the slice.
};

// One step in the transfer of a large payload (broker/shard_server/payloads/transfers.h).
struct PayloadNote {
  enum class Kind : std::uint8_t {
    kPiece,  // Here is the piece. A first piece that was not wanted offers the payload.
    kWant,   // Send the piece.
    kDone,   // The writer wants no more of an offered payload.
    kLack,   // The writer cannot send the piece.
  };
  Kind kind = Kind::kPiece;
  PayloadRef ref;
  std::uint32_t piece = 0;
  std::string bytes = {};
};

struct PeerBatch {
  LaneId from;                   // The process that writes.
  std::uint64_t peer_epoch = 0;  // If it is higher than before, earlier peer batches may be lost.
  std::uint64_t number = 0;      // Position in the peer session, from 1.
  LaneId to;                     // The process that the writer has last heard from.
  std::uint64_t hears = 0;       // The peer epoch of `to` in which the writer reads.
  std::uint64_t has_read = 0;    // Number of the last batch that the writer has read in `hears`.
  // Time of writing by the writer's clock, whose origin is arbitrary. A piece of a long peer batch
  // may have waited since then.
  std::chrono::milliseconds written{};

  // These fields go to leaders. The writer chooses the tokens.
  std::uint64_t lease_request = 0;  // Number of the request; 0 means that no lease is wanted.
  // The writer's process holds no lease for longer. This is sent with a lease_request.
  std::chrono::milliseconds lease_length{};
  std::chrono::milliseconds lease_fresh_length{};  // It serves no client under an older lease.
  std::vector<RoutesKnown> routes_known;
  std::vector<AttachRequest> attach_requests;
  std::vector<Unregistered> unregistered;
  std::vector<LaneBatch> batches;
  std::vector<Request> requests;
  std::vector<ReadQuery> read_queries;
  // These fields come from leaders.
  std::vector<Lease> leases;
  std::vector<AttachReply> attach_replies;
  std::vector<LaneStatus> lanes;
  std::vector<Answers::One> answers;
  std::vector<ReadIndex> read_indexes;
  // These fields go between any two processes.
  NodeRoutes node_routes;
  // Version of the reader's node_routes that every front of the writer knows.
  std::uint64_t knows_version = 0;
  // These are rounds of broker/shard_server/server/routes/drains.h; 0 means none.
  std::uint64_t drain_request = 0;
  std::uint64_t drained = 0;
  std::vector<Relayed> relayed;  // Messages for the reader, or for the reader to pass on.
  // Statuses of all nodes that the writer knows. They are sent with a lease_request.
  std::vector<NodeStatus> statuses;

  // A peer batch with a note has nothing else. It belongs to no peer session, so others may pass
  // it.
  std::optional<PayloadNote> note;

  // These fields exist from feature level 3 on.
  std::vector<LeaderNews> leaders;
  std::vector<OutlineRequest> outline_requests;
  std::vector<OutlinePiece> outline_pieces;
  WitnessQuery witness_query;
  WitnessReply witness_reply;
  std::vector<Revocation> revocations;
  std::vector<GroupQuery> group_queries;
  std::vector<GroupHint> group_hints;
  std::vector<RetainedAsk> retained_asks;
  std::vector<HistoryAsk> history_asks;
  // An edge node has closed its last client, and uses no lease again. A storage node sends it back.
  bool is_farewell = false;

  // The cutoffs that the writer has learnt since its last batch. They are read first (P-27).
  Cutoffs cutoffs;
  std::vector<Parked> parked;  // Likewise.
  OutageQuery outage_query;
  std::vector<OutageReport> outage_reports;

  // The leases and the witness's reply may stay in the draft until then. This field is not sent.
  std::optional<Instant> renewals_due;

  void renew_by(Instant due) { renewals_due = std::min(renewals_due.value_or(due), due); }
  // Returns true if the peer batch has no content and only shows that its writer is alive.
  [[nodiscard]] bool empty() const {
    return requests.empty() && answers.empty() && leases.empty() && witness_reply.number == 0 &&
           has_nothing_else();
  }
  // Looks at all kinds of content that can never wait for company.
  [[nodiscard]] bool has_nothing_else() const {
    return lease_request == 0 && routes_known.empty() && attach_requests.empty() &&
           unregistered.empty() && batches.empty() && attach_replies.empty() && lanes.empty() &&
           read_queries.empty() && read_indexes.empty() && node_routes.version == 0 &&
           knows_version == 0 && drain_request == 0 && drained == 0 && relayed.empty() &&
           leaders.empty() && outline_requests.empty() && outline_pieces.empty() &&
           witness_query.number == 0 && revocations.empty() && group_queries.empty() &&
           group_hints.empty() && !is_farewell && outage_query.number == 0 &&
           outage_reports.empty() && retained_asks.empty() && history_asks.empty();
  }
};

}  // namespace godwit::records
