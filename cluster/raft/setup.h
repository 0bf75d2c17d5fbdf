// The arguments for constructing a replica.
#pragma once

#include "base/random.h"
#include "cluster/raft/probe.h"
#include "cluster/raft/types/options.h"
#include "cluster/raft/types/recovered.h"

namespace godwit::raft {

// The ids of a replica, which do not change while it runs.
struct Identity {
  GroupId group;
  ReplicaId replica;
};

// `recovered` is the state that the storage found, checked against the end marker
// (cluster/replica). `random` and `probe` outlive the replica.
struct Setup {
  Identity identity;
  Options options;
  Recovered recovered;
  Random& random;
  Probe& probe;
};

}  // namespace godwit::raft
