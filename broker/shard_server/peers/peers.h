// The output of a thread's shards for other nodes, as plain values. The transport that sends them
// owns the sockets and threads.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/records/peers/peer_batch.h"
#include "cluster/membership/report.h"
#include "cluster/replica/ports/transport.h"
#include "cluster/replica/snapshots/snapshot_source.h"

namespace godwit::shard_server {

// A snapshot for a replica that lags. The transport reads the next chunk when the receiver has
// taken the previous one, and may use its own thread for that. It reports the result with
// ShardServer::snapshot_sent. `chunks` must be destroyed before the store.
struct SnapshotToSend {
  replica::SnapshotId id;
  NodeId to;
  raft::GroupId group;
  raft::ReplicaId replica;
  raft::LogPosition last;
  std::unique_ptr<replica::SnapshotSource> chunks;
  bool is_unreadable = false;  // The transport sets this when `chunks` has failed.
};

// Reports that a received chunk is written: the next one may come, or the snapshot is complete.
struct ChunkTaken {
  NodeId from;
  replica::SnapshotId snapshot;
  bool complete = false;
};

struct BatchTo {
  NodeId to;
  records::PeerBatch peer_batch;
};

struct ReportTo {
  NodeId to;  // PeerLink::to.
  membership::Report report;
};

// The streams have to dial these addresses, and to follow the ids and disks in the record.
struct Acquaintances {
  membership::Record record;  // As this node has stored it.
  std::vector<membership::Address> addresses;
};

struct ToPeers {
  std::optional<Acquaintances> acquaintances;  // Set when they have changed.
  std::vector<ReportTo> reports;
  std::map<NodeId, replica::Frame> frames;
  std::vector<BatchTo> peer_batches;  // In sending order; peer batches of later turns follow these.
  std::vector<SnapshotToSend> snapshots;
  std::vector<ChunkTaken> taken;
};

}  // namespace godwit::shard_server
