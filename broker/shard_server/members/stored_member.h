// Reads what the store of a cluster's node holds: its membership record and its replicas.
//
// The record is in the table `node` under the key 'M': proto/membership/v1, with a checksum. A
// store from before the meta group gets its record and its replica of group 0 here.
//
// The functions are pure. Only the thread that starts the node calls `open_member`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/membership/membership.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "storage/marker_store.h"
#include "storage/store.h"

namespace godwit::shard_server {

// No rows are ever written under this generation, so a state that has it is empty.
inline constexpr std::uint32_t kNoGeneration = UINT32_MAX;

// A FoundReplica holds what a shard server needs to start one group.
struct FoundReplica {
  raft::GroupId group;
  raft::ReplicaId id;  // 0 if the node has no replica that may take part.
  raft::Recovered recovered;
  std::uint32_t generation = kNoGeneration;
  std::string damage;  // Why a stored replica may not take part. Its rows stay until it is renewed.
};

struct MemberStart {
  membership::Self self;
  // A node of an earlier version has kept the disks of the other nodes in a file.
  std::map<NodeId, membership::DiskId> known_disks;
  bool has_lost_writes = false;  // The store lacks synced writes, which may be those of any group.
};

struct FoundMember {
  membership::Self self;
  membership::Record record;
  std::vector<FoundReplica> replicas;  // By group.
};

// A Misfit says why a node cannot start with a store.
struct Misfit {
  enum class Kind : std::uint8_t {
    kUnreadable,    // `error` says what cannot be read.
    kMadeAlone,     // It has to be converted first (store_conversion.h).
    kOtherAddress,  // The store belongs to the node at `address`.
    kReplaced,      // The cluster has replaced or removed the node of this store.
  };
  Kind kind = Kind::kUnreadable;
  membership::Address address;
  std::string error;
};

// Registers the replicas that may take part with `cycle`, which writes to the same stores.
[[nodiscard]] Result<FoundMember, Misfit> open_member(storage::Store& rows,
                                                      storage::MarkerStore& markers,
                                                      replica::CommitCycle& cycle,
                                                      const MemberStart& start);

// Returns whether the cluster is spread and places no replica of the group on this node. The record
// is then the tombstone of any replica that was here.
[[nodiscard]] bool is_elsewhere(const membership::Record& record, raft::GroupId group);

void put_record(const membership::Record& record, storage::Batch& batch);
void remove_record(storage::Batch& batch);
// Returns nothing if there is no record.
[[nodiscard]] Result<std::optional<membership::Record>> read_record(const storage::Reader& rows,
                                                                    const membership::Shape& shape);

// Returns whether the store belongs to a node of a cluster with a meta group.
[[nodiscard]] bool has_record(const storage::Reader& rows);

}  // namespace godwit::shard_server
