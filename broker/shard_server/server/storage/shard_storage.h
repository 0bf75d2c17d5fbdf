// ShardStorage moves the states of the shards to and from the disk: it saves them, lets
// snapshots from other nodes replace them (P-15), and renews them. It does the same for the meta
// group.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>
#include <vector>

#include "broker/shard_server/members/meta_replica.h"
#include "broker/shard_server/payloads/payloads.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "broker/shard_server/peers/peer_nodes.h"
#include "broker/shard_server/server/local_shards.h"
#include "broker/shard_server/server/storage/route_sources.h"

namespace godwit::shard_server {

// Describes a CommitWork that the commit thread has finished.
struct Finished {
  replica::WriteNumber number;
  std::vector<raft::GroupId> states;
  std::size_t staged = 0;
  bool has_created = false;
  std::size_t rows = 0;
};
[[nodiscard]] Finished finished(const replica::CommitWork& work);

class ShardStorage {
 public:
  ShardStorage(const ServerPorts& ports, LocalShards& shards, PeerNodes& peers, Probe& probe);

  // Removes the rows that belong to other generations than the replica's.
  [[nodiscard]] Result<void, shard::ApplyError> add(const FoundReplica& found);
  // Starts the replica of the meta group. If its state is damaged, `found` says why instead.
  void add_meta(const membership::Shape& shape, FoundReplica& found);
  [[nodiscard]] MetaReplica& meta() { return meta_; }

  // --- renewal ---------------------------------------------------------------------------------

  // From now on a shard without a replica has its outline, and no empty stand-in.
  void spread(Answers& answers);
  // Does so for a shard that has just been added.
  void hide_if_missing(ShardId shard, Answers& answers);
  // Stops the replica of a group, if there is one, and adds the removal of its state to `removal`.
  void give_up(raft::GroupId group, storage::Batch& removal, Answers& answers);
  // Starts an empty replica in its place, once that is on the disk.
  void begin(const replica::NewReplica& created);
  [[nodiscard]] RouteSources& sources() { return sources_; }

  // --- saving ----------------------------------------------------------------------------------

  // Saves at most one shard. Often all shards are due at once, and clients would have to wait until
  // all of them are saved.
  void save_due();
  // Returns up to `count` shards that are due to be saved, which take turns.
  [[nodiscard]] std::vector<ShardId> due_saves(std::size_t count);
  void save_meta();
  void save_all();
  void finish(const Finished& finished);
  // Passes the entries that were read from the log on disk to the driver.
  void give_fetched();

  // --- snapshots -------------------------------------------------------------------------------

  [[nodiscard]] std::optional<raft::InstallSnapshot> open_snapshot(raft::GroupId group);
  [[nodiscard]] Result<void, replica::SnapshotRefusal> receive_chunk(NodeId from, ByteView chunk);
  void unreachable(NodeId node) {
    incoming_.unreachable(node);
    payloads_.unreachable(node);
  }
  // Asks for the next chunk, once the payloads of the last one have come or have failed to.
  void release(const ChunkTaken& taken, bool is_whole);
  // Makes a received snapshot the state of a group that is not led here, and tells the fronts.
  void install(raft::GroupId group, const raft::InstallSnapshot& snapshot, Answers& answers);
  [[nodiscard]] const IncomingSnapshots& incoming() const { return incoming_; }

  // --- large payloads --------------------------------------------------------------------------

  [[nodiscard]] Payloads& payloads() { return payloads_; }
  // Counts the payloads that a state has begun or ceased to use.
  void follow_payloads(const ShardReplica& replica);
  // Removes the payloads that nothing uses, if a sweep is due.
  void sweep_payloads(Instant now);
  [[nodiscard]] Instant next_deadline() const {
    return std::min(next_sweep_, payloads_.next_deadline());
  }

 private:
  // Gives a group the state that the store has under `generation`. Returns false after a failure.
  bool load(raft::GroupId group, const raft::SnapshotMeta& applied, std::uint32_t generation);
  void save(ShardReplica& replica);

  const storage::Store& store_;
  LocalShards& shards_;
  PeerNodes& peers_;
  RouteSources sources_;
  IncomingSnapshots incoming_;
  MetaReplica meta_;
  Payloads payloads_;
  Instant next_sweep_ = kNever;
  ShardId saved_last_;
};

}  // namespace godwit::shard_server
