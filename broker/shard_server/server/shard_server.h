// A ShardServer runs the shards of a node, and connects fronts, logs, state machines and the
// commit thread. Its roles do the work, each with its own state; this class calls them in order.
//
// In each turn, the caller hands in the input (requests, publishes, finished work of the commit
// thread, messages of other nodes), calls `turn`, and takes the output: answers for the fronts,
// work for the commit thread, and frames and snapshots for other nodes.
//
// Thread: the exchange, which is the first I/O thread; for `workers`, see there. Pure.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/shard_server/server/apply/raft_events.h"
#include "broker/shard_server/server/apply/workers.h"
#include "broker/shard_server/server/batch_exchange.h"
#include "broker/shard_server/server/leader_balancer.h"
#include "broker/shard_server/server/leases/delayed_count.h"
#include "broker/shard_server/server/membership_driver.h"
#include "broker/shard_server/server/routes/cutoff_exchange.h"
#include "broker/shard_server/server/routes/full_shards.h"
#include "broker/shard_server/server/routes/history_reads.h"
#include "broker/shard_server/server/routes/stored_values.h"
#include "broker/shard_server/server/storage/shard_storage.h"

namespace godwit::shard_server {

using records::LaneSequence;

class ShardServer {
 public:
  ShardServer(const ServerPorts& ports, const ServerIdentity& identity, const ServerLimits& limits,
              const replica::DriverOptions& options);

  [[nodiscard]] LocalShards& shards() { return shards_; }
  [[nodiscard]] const LocalShards& shards() const { return shards_; }
  // Starts a shard whose state LocalShards::read has read. The error says why that failed.
  Result<void, shard::ApplyError> add(std::unique_ptr<ShardReplica> replica, FoundReplica found);
  // In a cluster, the owner starts this role, and tells it about links and reports.
  [[nodiscard]] MembershipDriver& members() { return members_; }

  // `logins` outlives the last turn; it may be null. While stored users and rules may be missing,
  // no user counts as gone, and due wills wait.
  void use(const access::Logins* logins, bool is_incomplete = false) {
    proposer_.use(logins, is_incomplete);
    balancer_.set_holds_wills(is_incomplete);
  }
  // Sets the rules that decide which messages the shards led here queue. Until the first call,
  // only grants restrict a queue.
  void set_policy(const access::Policy& policy) { proposer_.set_policy(policy); }
  // Sets what other nodes learn by gossip about this process's clients and its disk.
  void set_load(const NodeLoad& load) { peers_.set_load(load); }
  // Sets the traces that see drops between nodes. Each replica has its own for its queues.
  void set_traces(std::shared_ptr<const session::Traces> all) { probe_.set_traces(std::move(all)); }

  // --- input -----------------------------------------------------------------------------------

  // Takes all the mail of one turn of a front, and clears `mail` for reuse.
  void take(records::ShardMail& mail);
  void request(Request request);
  void finish(const Finished& finished);

  // --- input from other nodes ------------------------------------------------------------------

  void receive(NodeId from, replica::Frame frame);
  // Peer batches must arrive here in the order in which they were sent.
  void receive(NodeId from, records::PeerBatch peer_batch);
  // Notes that a frame or peer batch to `node` was lost, or that `node` is unreachable.
  void unreachable(NodeId node);
  // Notes that `node`, which may be this one, runs but sends late (raft::Raft::delayed).
  void delayed(NodeId node);
  // Takes the next chunk of a snapshot. No further chunk may come until ToPeers::taken reports that
  // this one is written. A refusal ends the snapshot and leaves the state unchanged.
  Result<void, replica::SnapshotRefusal> receive_chunk(NodeId from, ByteView chunk) {
    return storage_.receive_chunk(from, chunk);
  }
  // Reports the result of a SnapshotToSend. `sent` is empty if the snapshot did not arrive.
  void snapshot_sent(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to,
                     std::optional<raft::LogPosition> sent);

  // --- the turn --------------------------------------------------------------------------------

  // Runs a whole turn on this thread.
  void turn();
  // Between these two halves of a turn, the caller has all jobs of `workers` done, and uses the
  // shard server for nothing else.
  void begin_turn();
  void end_turn();
  [[nodiscard]] Workers& workers() { return workers_; }
  [[nodiscard]] OutageExchange& outages() { return outages_; }
  [[nodiscard]] StoredValues& values() { return values_; }
  [[nodiscard]] Proposer& proposer() { return proposer_; }
  [[nodiscard]] Answers take_answers();
  [[nodiscard]] std::vector<replica::CommitWork> take_work();
  // The result is always empty on a single node.
  [[nodiscard]] ToPeers take_to_peers();
  [[nodiscard]] bool has_work() const {
    return members_.takes_part() && (shards_.driver().has_work() || outlines_.has_work());
  }
  [[nodiscard]] Instant next_deadline() const;
  // Returns the time by which a heartbeat must be sent or answered.
  [[nodiscard]] Instant next_heartbeat() const { return shards_.now() + heartbeat_interval_; }

  // --- start and stop --------------------------------------------------------------------------

  // Removes the routes from the pending answers, because the fronts get them from
  // `for_each_route`.
  void forget_routes_told();
  // Returns whether clients of this node can have sessions in every shard, and all its replicas
  // are whole. Another node may then be stopped.
  [[nodiscard]] bool is_ready() const {
    return leases_.is_ready() && !members_.is_incomplete(shards_.identity().node);
  }
  // Prepares this node to stop by giving up its leaderships and votes. Once the shard server is
  // idle, other nodes have them if they can.
  void leave();
  // Returns whether no request is in progress and nothing remains to be sent.
  [[nodiscard]] bool is_idle() const;
  // Ends the attachments of an idle edge node whose clients are all closed. Call it, with turns in
  // between, until it returns true.
  [[nodiscard]] bool say_farewell() {
    return !shards_.identity().is_edge || !members_.takes_part() || leases_.say_farewell();
  }
  // Hands all changed state to the commit thread now. Call it before an orderly shutdown.
  void save_all() { storage_.save_all(); }

  // Any thread may read the metrics in the probe.
  [[nodiscard]] const Probe& probe() const { return probe_; }
  // Returns the status of all nodes, as far as it is known here.
  [[nodiscard]] const PeerNodes& peers() const { return peers_; }
  [[nodiscard]] const Leases& leases() const { return leases_.held(); }

 private:
  const Duration heartbeat_interval_;
  Instant last_turn_ = Instant::min();
  Instant begun_;                 // The start of the present turn.
  std::uint32_t told_level_ = 0;  // The fronts know the features of this level.
  bool has_heard_leases_ = true;  // The count of delayed messages may be out of date.
  RaftEvents events_;
  // Each of these uses only those above it.
  Probe probe_;
  PeerNodes peers_;
  LocalShards shards_;
  ShardStorage storage_;
  AnswerRouter router_;
  LaneExchange lanes_;
  Performer performer_;
  Proposer proposer_;
  LeaseExchange leases_;
  MembershipDriver members_;
  LeaderBalancer balancer_;
  RetainedBarriers barriers_;
  OutlineExchange outlines_;
  OutageExchange outages_;
  WitnessExchange witnesses_;
  GroupExchange groups_;
  Drains drains_;
  CutoffExchange cutoffs_;
  FullShards full_shards_;
  StoredValues values_;
  HistoryReads histories_;
  DelayedCount delayed_;
  BatchExchange batches_;
  Applier applier_;
  Workers workers_;
};

}  // namespace godwit::shard_server
