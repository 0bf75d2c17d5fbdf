// The RaftSender is the transport of the Raft driver. It collects the messages and the snapshots
// for other nodes, which leave at the end of the turn. A node that was rolled back to 0.1.0 gets no
// entry with a verdict (ADR 0076).
//
// Owned by PeerNodes, used on the shard server's thread. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/random.h"
#include "broker/shard_server/peers/peers.h"
#include "cluster/replica/ports/transport.h"

namespace godwit::shard_server {

class RaftSender final : public replica::Transport {
 public:
  RaftSender(ToPeers& output, Random& random, std::size_t chunk_bytes)
      : output_(output), random_(random), chunk_bytes_(chunk_bytes) {}

  // Notes with which version a node has connected.
  void met(NodeId node, bool knows_verdicts);
  // Forgets the versions of all other nodes.
  void keep_only(std::span<const NodeId> nodes);
  [[nodiscard]] bool all_know_verdicts() const { return ignoring_verdicts_.empty(); }
  [[nodiscard]] bool may_send(NodeId to, raft::GroupId group,
                              std::span<const raft::Entry> entries) const override;
  void send(NodeId to, replica::Frame frame) override;
  // Opens the stored state of a group for the `send_snapshot` that follows. Returns nothing if no
  // state is stored yet.
  [[nodiscard]] Result<std::optional<raft::InstallSnapshot>, storage::StorageError> open_snapshot(
      const storage::Store& store, raft::GroupId group);
  void send_snapshot(NodeId to, raft::Message message) override;
  // Notes the end of a snapshot, and returns whether its result counts. Only the newest snapshot
  // counts: a re-elected leader starts another, and the follower drops the first.
  [[nodiscard]] bool end_snapshot(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to);

 private:
  ToPeers& output_;
  Random& random_;
  const std::size_t chunk_bytes_;
  // Holds the newest snapshot in transit to each remote replica.
  std::map<std::pair<raft::GroupId, raft::ReplicaId>, replica::SnapshotId> sending_;
  std::optional<replica::StoredState> opened_;
  std::set<NodeId> ignoring_verdicts_;
};

}  // namespace godwit::shard_server
