// The OutlineExchange keeps outlines current (docs/internals/outlines.md). It sends those of the
// shards led here, and receives those of the shards that have no vote here.
//
//   leader ── news: I lead ──► node ── request: I have entry 52 ──► leader ── pieces ──► …
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include "broker/shard_server/server/lane_exchange.h"
#include "broker/shard_server/server/leases/lease_exchange.h"
#include "broker/shard_server/server/routes/retained_barriers.h"
#include "broker/shard_server/server/storage/route_sources.h"

namespace godwit::shard_server {

class OutlineExchange {
 public:
  struct Needs {
    LocalShards& shards;
    PeerSessions& sessions;
    AnswerRouter& router;
    LaneExchange& lanes;
    LeaseExchange& leases;
    RetainedBarriers& barriers;
    RouteSources& sources;
    Probe& probe;
  };
  explicit OutlineExchange(const Needs& needs) : needs_(needs) {}

  // Begins anew with a node, because a new peer session has opened.
  void meet(NodeId node);
  void hear(NodeId from, const records::PeerBatch& peer_batch);

  // Begins and ends outlines as votes leave and reach this node. Call it in each turn.
  void follow_votes();
  // Turns to the leader that the shard's source names, which is another node or none.
  void follow_leader(KnownShard& known);
  // Tells the nodes that may follow the outline that this node has begun or ceased to lead the
  // shard.
  void announce(const LocalShard& local);
  // Keeps the changes of the entry that a replica has just applied.
  void applied(LocalShard& local, Instant now) const {
    if (is_spread_ || needs_.sessions.has_edge_nodes()) {
      local.history.add(*local.replica, now);
    }
  }
  // Asks a node that has a replica for the outline, because no leader is reached. It stands in for
  // a replica here until that has the entry `needed`.
  void ask_follower(KnownShard& known, NodeId node, raft::LogIndex needed);
  // Adds the pieces that are due to the peer batches. Call it in each turn.
  void write(Instant now);
  // Returns true if the last turn has put off a whole outline for which there was room.
  [[nodiscard]] bool has_work() const { return has_work_; }

 private:
  void announce(const LocalShard& local, NodeId to);
  // Returns false if something is left to send.
  bool feed(LocalShard& local, NodeId node, OutlineFeed& feed, Instant now);
  // Returns false if the outline has to wait for a later turn.
  bool begin_load(LocalShard& local, OutlineFeed& feed);
  [[nodiscard]] bool has_room(NodeId node, bool for_load);

  void ask(Outline& outline);
  void count_outlines();
  void write_lent(Instant now);
  void take(KnownShard& known, const records::OutlinePiece& piece);

  Needs needs_;
  // These outlines are of shards without a leader. Each ends when it has been sent.
  std::map<std::pair<ShardId, NodeId>, OutlineFeed> lent_;
  std::size_t made_bytes_ = 0;  // The cost of the whole outlines of this turn.
  bool has_work_ = false;
  bool has_borrowed_ = false;  // An outline has stood in for a replica.
  bool is_spread_ = false;     // The storage nodes get the news of leaders too.
};

}  // namespace godwit::shard_server
