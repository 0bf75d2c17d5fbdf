// A Handover holds what a worker may not do itself, because it concerns more than the shard that
// the worker has. The exchange does it when all workers have finished (docs/internals/workers.md).
//
// A worker owns and fills it, and the exchange empties it. Pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "broker/records/peers/peer_batch.h"
#include "cluster/raft/types/entry.h"

namespace godwit::shard_server {

// The facts of an applied entry or snapshot on which this process's leases depend.
struct LeaseProgress {
  ShardId shard;
  raft::LogIndex index;
  bool leads = false;
  bool changes_routes = false;
  bool has_verdict = false;                       // See ShardReplica::has_fragile_verdict.
  std::optional<records::Attachment> attachment;  // Set if the leader here may renew its own lease.
};

struct Handover {
  // The lease of an entry comes after its routes and before its events (P-25).
  struct Progress {
    std::size_t after = 0;  // So many of the worker's answers to the fronts come first.
    LeaseProgress made;
  };
  struct Publisher {
    std::uint64_t client_hash = 0;
    records::Epoch epoch;
  };

  std::vector<Progress> progress;
  std::vector<Publisher> publishers;            // The clients of this node that have connected.
  std::map<NodeId, records::PeerBatch> drafts;  // Only answers, attach replies and lanes are set.
  std::vector<records::LaneBatch> batches;      // From outboxes to other shards.
  std::vector<records::LaneStatus> statuses;    // To the outboxes of other shards.
  records::Cutoffs cutoffs;                     // Applied entries have raised these.
  std::vector<records::Parked> parked;
  records::Answers late;  // Only a planted bug uses it.
};

}  // namespace godwit::shard_server
