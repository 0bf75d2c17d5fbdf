// ShardStorage moves the states of the shards to and from the disk: it saves them, and lets
// snapshots from other nodes replace them (P-15).
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>
#include <vector>

#include "broker/shard_server/peers/incoming_snapshots.h"
#include "broker/shard_server/peers/peer_nodes.h"
#include "broker/shard_server/server/local_shards.h"

namespace godwit::shard_server {

// Describes a CommitWork that the commit thread has finished.
struct Finished {
  replica::WriteNumber number;
  std::vector<raft::GroupId> states;
  std::size_t staged = 0;
};
[[nodiscard]] Finished finished(const replica::CommitWork& work);

class ShardStorage {
 public:
  ShardStorage(const storage::Store& store, LocalShards& shards, PeerNodes& peers, Probe& probe)
      : store_(store), shards_(shards), peers_(peers), incoming_(shards.queue(), probe) {}

  // Removes the rows that belong to other generations than the replica's.
  [[nodiscard]] Result<void, shard::ApplyError> add(const ShardReplica& replica,
                                                    raft::ReplicaId id);

  // Saves at most one shard. Often all shards are due at once, and clients would have to wait until
  // all of them are saved.
  void save_due();
  void save_all();
  void finish(const Finished& finished);
  // Passes the entries that were read from the log on disk to the driver.
  void give_fetched();

  // --- snapshots -------------------------------------------------------------------------------

  [[nodiscard]] std::optional<raft::InstallSnapshot> open_snapshot(ShardId shard);
  [[nodiscard]] Result<void, replica::SnapshotRefusal> receive_chunk(NodeId from, ByteView chunk);
  void unreachable(NodeId node) { incoming_.unreachable(node); }
  // Makes a received snapshot the state of a shard that is not led here, and tells the fronts.
  [[nodiscard]] Result<void, shard::ApplyError> install(ShardId shard,
                                                        const raft::InstallSnapshot& snapshot,
                                                        Answers& answers);

 private:
  const storage::Store& store_;
  LocalShards& shards_;
  PeerNodes& peers_;
  IncomingSnapshots incoming_;
  ShardId saved_last_;
};

}  // namespace godwit::shard_server
