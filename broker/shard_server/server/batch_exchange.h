// The BatchExchange takes the requests of the shard clients to their leaders, and reads the peer
// batches of other processes: those that own sessions of shards led here, and those that lead
// shards whose sessions are owned here. It hands each part of a batch to the role that needs it.
//
// Owned by the shard server, used on its thread. A node that is alone does not use it. Pure.
#pragma once

#include "broker/shard_server/server/leading/proposer.h"
#include "broker/shard_server/server/leases/lease_exchange.h"
#include "broker/shard_server/server/routes/drains.h"
#include "broker/shard_server/server/routes/group_exchange.h"
#include "broker/shard_server/server/routes/outline_exchange.h"
#include "broker/shard_server/server/routes/retained_barriers.h"
#include "broker/shard_server/server/routes/witness_exchange.h"

namespace godwit::shard_server {

class BatchExchange {
 public:
  struct Needs {
    LocalShards& shards;
    PeerNodes& peers;
    AnswerRouter& router;
    LaneExchange& lanes;
    Performer& performer;
    Proposer& proposer;
    LeaseExchange& leases;
    RetainedBarriers& barriers;
    OutlineExchange& outlines;
    WitnessExchange& witnesses;
    GroupExchange& groups;
    Drains& drains;
  };
  explicit BatchExchange(const Needs& needs) : needs_(needs) {}

  // Passes the requests of the shard clients to the leaders on this node.
  void ask_own_leaders();
  // Adds the requests for all other leaders to the peer batches, and finishes those batches.
  void write(Instant now);
  void receive(NodeId from, records::PeerBatch peer_batch);
  // Reads without a look at the order. Only leases may come so (`take_leases`).
  void read(NodeId from, records::PeerBatch& peer_batch);

 private:
  // Attaches again and resends everything pending to `node`, because a new peer session has opened.
  void meet(NodeId node);
  void drop_given_up(NodeId from, records::PeerBatch& peer_batch, Duration age);
  void read_as_node(NodeId from, records::PeerBatch& peer_batch);
  void read_as_owner(NodeId from, records::PeerBatch& peer_batch);
  void read_as_leader(NodeId from, records::PeerBatch& peer_batch);
  void propose(NodeId from, records::LaneBatch& batch);
  // Returns the shard's leadership if it takes requests of that node, or else null.
  [[nodiscard]] Leadership* listening_to(NodeId node, ShardId shard);

  Needs needs_;
};

}  // namespace godwit::shard_server
