// The Applier applies a committed entry to its replica, and sends the results in the order on which
// the fronts rely (P-25): routes and retained messages, the lease, events and deliveries, Done.
//
// The shard server has one, and so has each worker. Pure.
#pragma once

#include "broker/shard_server/server/leading/performer.h"
#include "broker/shard_server/server/leases/lease_exchange.h"
#include "broker/shard_server/server/routes/outline_exchange.h"
#include "broker/shard_server/server/storage/route_sources.h"

namespace godwit::shard_server {

class Applier {
 public:
  struct Needs {
    // All appliers share these. That of a worker calls them only for the shard that it has.
    const LocalShards& shards;
    RouteSources& sources;
    LeaseExchange& leases;
    const OutlineExchange& outlines;
    // Each applier has its own of these.
    AnswerRouter& router;
    Performer& performer;
    Probe& probe;
  };

  explicit Applier(const Needs& needs) : needs_(needs) {}

  // After an error the replica cannot go on.
  [[nodiscard]] Result<void, shard::ApplyError> apply(
      LocalShard& local, const raft::Entry& entry, const raft::Configuration& configuration) const;
  [[nodiscard]] const Needs& needs() const { return needs_; }

 private:
  Needs needs_;
};

}  // namespace godwit::shard_server
