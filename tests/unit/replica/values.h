// Several tests of the room use these values.
#pragma once

#include "base/ids.h"
#include "cluster/raft/types/configuration.h"

namespace godwit::replica {

inline constexpr raft::GroupId kGroup{7};

inline raft::Configuration one_voter() {
  return raft::Configuration::make({.voters = {{raft::ReplicaId(9), NodeId(3)}}}).value();
}

}  // namespace godwit::replica
