#pragma once

// Payloads is a node's handling of large payloads (docs/internals/payloads.md). It holds the parts
// below it, and follows who uses a payload: states, logs and arriving snapshots.
//
//   front ──► intake ──► store ◄──► transfers ◄──► other nodes
//   front ◄── whole records ◄─┘         ▲── held input ◄──┘
//
// Owned by ShardStorage, used on the shard server's thread. Pure.

#include <map>
#include <vector>

#include "broker/shard_server/payloads/held_input.h"
#include "broker/shard_server/payloads/intake.h"
#include "broker/shard_server/payloads/log_uses.h"
#include "broker/shard_server/replica/shard_replica.h"
#include "cluster/replica/driver.h"

namespace godwit::shard_server {

// Fails if a payload is missing that a stored state, or the log after it, refers to. Thread: any.
[[nodiscard]] Result<void, shard::ApplyError> check_payloads(const storage::Reader& rows,
                                                             shard::Shard& shard,
                                                             const std::vector<raft::Entry>& log);

class Payloads {
 public:
  // All of these outlive the object.
  struct Needs {
    const ServerIdentity& identity;
    const ServerLimits& limits;
    const storage::Reader& rows;
    replica::CommitQueue& queue;
    replica::Driver& driver;
    PeerNodes& peers;
    MetricSheet& metrics;
  };
  explicit Payloads(const Needs& needs);

  [[nodiscard]] PayloadStore& store() { return store_; }
  [[nodiscard]] PayloadIntake& intake() { return intake_; }
  [[nodiscard]] HeldInput& held() { return held_; }

  void hear(NodeId from, const records::PayloadNote& note, Instant now);
  void unreachable(NodeId node);
  void advance(Instant now, records::Answers& answers);
  [[nodiscard]] Instant next_deadline() const;

  // --- uses ------------------------------------------------------------------------------------

  // Takes the changes of a state that was loaded, applied or saved. Returns false if it refers to a
  // payload that is not here.
  [[nodiscard]] bool follow(const ShardReplica& replica);
  // Ends the uses of a state that is about to be replaced, and with `and_log` those of its log.
  void forget(const ShardReplica& replica, bool and_log);
  void logged(raft::GroupId group, const std::vector<raft::Entry>& entries);
  // Ends the uses of the entries that the saved state covers and that no follower waits for.
  void trim_log(const ShardReplica& replica);
  // Removes appends whose payloads are gone. Their followers get a snapshot instead.
  void drop_outdated(std::map<NodeId, replica::Frame>& frames);

  // Notes the payloads of a chunk that was accepted.
  void staged(ByteView chunk);
  // Returns true if the word for a written chunk waits for these payloads.
  [[nodiscard]] bool holds(const ChunkTaken& taken, Instant now);
  // Ends the uses of all chunks. Call it while no snapshot arrives.
  void end_snapshots();

 private:
  // A leader keeps about so many bytes in a shard for followers that lag.
  static constexpr std::size_t kLogBytesMax = std::size_t{32} << 20U;

  const ServerIdentity& identity_;
  replica::Driver& driver_;
  PayloadStore store_;
  Transfers transfers_;
  PayloadIntake intake_;
  HeldInput held_;
  std::map<raft::GroupId, LogUses> logs_;
  std::map<replica::SnapshotId, PayloadRefs> of_chunks_;  // These chunks are not written yet.
  PayloadRefs of_snapshots_;
};

}  // namespace godwit::shard_server
