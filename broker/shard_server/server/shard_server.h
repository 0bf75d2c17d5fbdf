// A ShardServer runs the shards of one thread. It has one driver for their Raft groups and a
// ShardReplica for each shard, and it connects fronts, logs, state machines and the commit thread.
//
// In each turn, the caller hands in the input (requests, publishes, finished work of the commit
// thread, messages of other nodes), calls `turn`, and takes the output: answers for the fronts,
// work for the commit thread, and frames and snapshots for other nodes.
//
// Thread: one shard thread, or an I/O thread that has the shards beside its front. Pure.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/records/group_list.h"
#include "broker/shard_server/common/probe.h"
#include "broker/shard_server/peers/gossip.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "broker/shard_server/peers/node_routes.h"
#include "broker/shard_server/peers/peer_sessions.h"
#include "broker/shard_server/peers/peers.h"
#include "broker/shard_server/peers/publisher_epochs.h"
#include "broker/shard_server/peers/reads.h"
#include "broker/shard_server/replica/shard_replica.h"
#include "broker/shard_server/replica/terms.h"
#include "broker/shard_server/shard_client.h"
#include "cluster/replica/disk/commit_queue.h"
#include "cluster/replica/driver.h"

namespace godwit::shard_server {

struct ServerPorts {
  const storage::Store& store;  // Read only.
  Clock& clock;
  Random& random;
  raft::Probe& probe;
  MetricSheet& metrics;
};

// Describes a CommitWork that the commit thread has finished.
struct Finished {
  replica::WriteNumber number;
  std::vector<raft::GroupId> states;
  std::size_t staged = 0;
};
[[nodiscard]] Finished finished(const replica::CommitWork& work);

using records::LaneSequence;

class ShardServer final : private replica::Transport,
                          private replica::StateMachine,
                          private replica::Observer {
 public:
  ShardServer(const ServerPorts& ports, const ServerIdentity& identity, const ServerLimits& limits,
              const replica::DriverOptions& options);
  ~ShardServer() override;

  // Starts a shard of this node from its recovered or new state. The error says why that failed.
  Result<void, shard::ApplyError> add(ShardId shard, raft::ReplicaId id, raft::Recovered recovered,
                                      std::uint32_t generation);
  // The next two functions split the `add` above into two steps. `read` is the slow step, and
  // several threads may each read a shard.
  [[nodiscard]] Result<std::unique_ptr<ShardReplica>, shard::ApplyError> read(
      ShardId shard, const raft::Recovered& recovered, std::uint32_t generation) const;
  Result<void, shard::ApplyError> add(std::unique_ptr<ShardReplica> replica, raft::ReplicaId id,
                                      raft::Recovered recovered);

  // Call this after all shards are added. `logins` outlives the last turn; it may be null.
  void use(const access::Logins* logins);
  // Sets the rules that decide which messages the shards led here queue. The first call comes after
  // all shards are added; until then, every message is queued.
  void set_policy(const access::Policy& policy);
  // Notes that a node has connected, and whether its version understands the leader's verdicts in
  // log entries (ShardReplica::write_verdicts).
  void met(NodeId node, bool knows_verdicts);

  // --- input -------------------------------------------------------------------------------------

  // Takes all the mail of one turn of a front, and clears `mail` for reuse.
  void take(records::ShardMail& mail);
  void request(Request request);
  void submit(Publish publish);
  // Takes a front's acknowledgement of the routes that it was sent.
  void heard(const records::RoutesTold& routes);
  void finish(const Finished& finished);

  // --- from other nodes (server_peers.cc, server_batches.cc) -----------------------------------

  void receive(NodeId from, replica::Frame frame);
  // Peer batches must arrive here in the order in which they were sent.
  void receive(NodeId from, records::PeerBatch peer_batch);
  // Notes that a frame or peer batch to `node` was lost, or that `node` is unreachable.
  void unreachable(NodeId node);
  // Notes that `node`, which may be this one, runs but sends late (raft::Raft::delayed).
  void delayed(NodeId node);
  // Takes the next chunk of a snapshot. No further chunk may come until ToPeers::taken reports that
  // this one is written. A refusal ends the snapshot and leaves the state unchanged.
  Result<void, replica::SnapshotRefusal> receive_chunk(NodeId from, ByteView chunk);
  // Reports the result of a SnapshotToSend. `sent` is empty if the snapshot did not arrive.
  void snapshot_sent(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to,
                     std::optional<raft::LogPosition> sent);

  // --- the turn --------------------------------------------------------------------------------

  void turn();
  [[nodiscard]] Answers take_answers() { return std::exchange(answers_, {}); }
  [[nodiscard]] std::vector<replica::CommitWork> take_work() { return queue_.take(); }
  // The result is always empty on a single node.
  [[nodiscard]] ToPeers take_to_peers() { return std::exchange(to_peers_, {}); }
  // Returns a text for the operator if a replica cannot continue. The process must then exit.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  [[nodiscard]] bool has_work() const { return driver_.has_work(); }
  [[nodiscard]] Instant next_deadline() const;
  // Returns the time by which a heartbeat must be sent or answered.
  [[nodiscard]] Instant next_heartbeat() const { return ports_.clock.now() + heartbeat_interval_; }

  // Visits the routes of the loaded subscriptions, which fronts must know before their first
  // publish. Later changes come as RouteTold answers.
  void for_each_route(const std::function<void(const RouteTold&)>& visit);

  // Visits the shared groups that have a session, in all shards.
  void for_each_group(const std::function<void(TenantId, records::GroupId)>& visit);

  // On a single node, returns whether every shard has attached this process and has taken the
  // messages that other shards had for it at the start. From then on, no client reads a retained
  // message while a newer one is on its way to replace it.
  [[nodiscard]] bool has_settled() const;
  // Removes the routes from the pending answers: the caller gets them from for_each_route.
  void forget_routes_told();
  // Returns whether no request is in progress and nothing remains to be sent.
  [[nodiscard]] bool is_idle() const;
  // Prepares this node to stop by transferring the leadership of its shards. Once the shard server
  // is idle, other nodes lead them if they can.
  void leave();
  // Any thread may read the metrics in the probe.
  [[nodiscard]] const Probe& probe() const { return probe_; }
  // These two functions set what other nodes learn by gossip: the number of clients of this
  // process, and whether its disk is nearly full.
  void set_client_count(std::uint64_t count) { clients_ = count; }
  void set_lacks_space(bool lacks) { lacks_space_ = lacks; }
  // Returns the status of all nodes, as far as it is known here.
  [[nodiscard]] const Gossip& gossip() const { return gossip_; }
  // Returns whether clients of this node can have sessions in every shard.
  [[nodiscard]] bool is_ready() const { return is_ready_; }

  // Hands all changed state to the commit thread now. Call it before an orderly shutdown.
  void save_all();
  [[nodiscard]] ShardReplica& replica(ShardId shard) { return *replicas_.at(shard); }
  // Returns this node's Raft replica of the shard.
  [[nodiscard]] const raft::Raft& core(ShardId shard) const {
    return *driver_.find(group_of(shard));
  }

 private:
  // Transport.
  void send(NodeId to, replica::Frame frame) override;
  void send_snapshot(NodeId to, raft::Message message) override;
  // StateMachine.
  void apply(raft::GroupId group, const raft::Entry& entry,
             const raft::Configuration& configuration) override;
  raft::LogIndex durable(raft::GroupId group) override;
  std::optional<raft::InstallSnapshot> snapshot(raft::GroupId group) override;
  void install(raft::GroupId group, const raft::InstallSnapshot& snapshot) override;
  // Observer.
  void role_changed(raft::GroupId group, const raft::RoleChange& change) override;
  void read_ready(raft::GroupId group, raft::ReadToken token) override;
  void read_lost(raft::GroupId group, raft::ReadToken token) override;

  // Peer batches (server/server_batches.cc).
  void write_peer_batches();
  // Passes the requests of local fronts to the shards that are led here.
  void ask_own_replicas();
  // Passes a request of this or another process to a shard that is led here.
  void ask(ShardReplica& replica, Request request, NodeId asker);
  void admit(ShardReplica& replica);
  [[nodiscard]] bool has_lease(ShardId shard) const;
  // Attaches again and resends everything pending to `node`, because a new peer session has opened.
  void meet(NodeId node);
  void read(NodeId from, records::PeerBatch& peer_batch);
  void read_as_owner(NodeId from, records::PeerBatch& peer_batch);
  void read_as_leader(NodeId from, records::PeerBatch& peer_batch);
  void hear(const records::LaneStatus& news);
  void hear(Answers::One one);
  void rewind(Lane& lane, LaneSequence expected);
  // Returns null if the shard is not led here.
  [[nodiscard]] ShardReplica* leading_replica(ShardId shard);
  // Passes the answers on to the fronts of this process or of other processes.
  void hand_on(Answers& answers);
  void tell(const AttachedProcess& attached_process, ThreadIndex to, Answer answer);
  void bring_batch(ShardId to, records::PublishBatch batch);
  void bring(const records::NodePublish& message);
  // Relays a message through a node that reaches `to` (P-20). Returns false if no node can take it,
  // or if `to` is reachable directly.
  [[nodiscard]] bool bring_around(NodeId to, const std::string& record);
  void hear(NodeId from, records::Relayed message);
  // Passes a QoS 0 message of another node to the fronts, unless it comes too late (P-22).
  void hear(records::ForNode message);
  // Tells the source of a lane which sequence number shard `by` has taken or expects next.
  void tell_lane(ShardId by, const records::LaneId& lane, LaneSequence sequence, bool is_taken);
  // Tells the leader of `source` how much of its lanes the shards led here have taken.
  void tell_taken(ShardId source);
  // Resends all messages that the shards led here have for shard `to`.
  void resend_outboxes(ShardId to);
  // Returns the node that leads the shard, or nothing if that is this node or is unknown.
  [[nodiscard]] std::optional<NodeId> leader_of(ShardId shard) const;
  void receive_processes(ShardId shard, ShardReplica& replica);
  void attach_reply(ShardId shard, ShardReplica& replica, const shard::Attached& attached);

  // Gossip (server/server_gossip.cc).
  [[nodiscard]] records::NodeStatus status() const;
  void hear(const std::vector<records::NodeStatus>& statuses);

  // Leaders (server/server_leaders.cc).
  void keep_leaders_calm(Instant now);
  void hand_over_leaders(Instant now);
  // Returns the replica that should lead the shard instead of this node, if any.
  [[nodiscard]] std::optional<raft::ReplicaId> successor(ShardId shard,
                                                         ShardReplica& replica) const;
  [[nodiscard]] bool waits_for_disk(Instant now) const;
  [[nodiscard]] bool keeps_up(ShardId shard, ShardReplica& replica,
                              const raft::Member& member) const;

  // Leases (server/server_leases.cc).
  void keep_leases(Instant now);
  void answer_lease_requests(Instant now);
  void answer_lease_request(NodeId node, LeaseRequest& request, Instant now);
  void ask_for_leases(NodeId node, records::PeerBatch& peer_batch, Instant now);
  void tell_leases();
  // Tells followers at once of this turn's commits that change routes, because a SUBACK waits until
  // every node knows the new route.
  void hurry_routes();
  // Asks the fronts to acknowledge the routes up to this entry, which they have already been sent.
  void know_routes(ShardId shard, ShardReplica& replica, raft::LogIndex index);
  void heard(ShardId shard, const records::RoutesTold& routes);
  // Renews this process's lease for a shard led here, from the time of a quorum's last
  // confirmation.
  void confirm(ShardId shard);

  // Retained messages (server/server_retained.cc).
  void tell_retained(ShardId shard, std::string record, std::chrono::milliseconds age);
  void tell_retained(ShardId shard, const shard::Effects& effects);
  void for_each_retained_of(
      ShardId shard,
      const std::function<void(ByteView record, std::chrono::milliseconds age)>& visit);
  [[nodiscard]] std::set<std::pair<TenantId, std::string>> retained_topics(ShardId shard);
  // Sends the fronts all retained messages after a snapshot has replaced the state. `before` has
  // the topics of the old state.
  void tell_all_retained(ShardId shard, std::set<std::pair<TenantId, std::string>> before);
  void ask_leaders(Instant now);
  // Starts a Raft read (ReadIndex) on a shard that is led here.
  void read_index(const records::ReadQuery& query, NodeId asker);
  void answer_readers();
  // Identifies a message in transit from one shard to another, which stores it as a retained
  // message.
  struct Promised {
    ShardId from;
    ShardId to;
    LaneSequence sequence;
  };
  struct BehindOutboxes {
    Reads::Reader reader;  // The reader as it enters its second round.
    std::vector<Promised> promised;
  };
  [[nodiscard]] std::vector<Promised> promised_by_all();
  void look_at_outboxes();

  void give_up(const std::vector<records::GivenUp>& all);
  void propose();
  // `bytes_in_flight` counts the entries of all shards. Returns false if a large entry has to wait.
  bool propose(ShardId shard, ShardReplica& replica, std::size_t& bytes_in_flight, Instant now);
  // Returns whether a leadership transfer is in progress. Requests then wait for the next leader.
  [[nodiscard]] bool is_handed_over(ShardId shard) const;
  // Saves at most one shard in a turn. Often all shards are due at once, and clients would have to
  // wait until all of them are saved.
  void save_due();
  void give_fetched();
  void count_holdings();
  void fail_with(ShardId shard, const std::string& text);
  void tell_routes(ShardId shard, const shard::Effects& effects);
  void for_each_route_of(ShardId shard, const std::function<void(const RouteTold&)>& visit);
  // Performs the effects of an entry of a shard that is led here.
  void perform(ShardId shard, ShardReplica& replica, const shard::Effects& effects);
  void resend_outbox(ShardId shard, const records::Destination& to, LaneSequence from);
  // Resends a lane from `expected` on, after shard `to` has refused a batch that came too early.
  void close_gap(ShardId from, ShardId to, LaneSequence expected);
  void send_outbox(ShardId shard, const records::Destination& to, LaneSequence sequence,
                   const records::OutboxRow& row);

  // Performer has one handler for each kind of effect.
  struct Performer;

  const ServerPorts ports_;
  Probe probe_;
  const ServerIdentity identity_;
  const ServerLimits limits_;
  const Duration heartbeat_interval_;
  replica::CommitQueue queue_;
  replica::Driver driver_;
  std::map<ShardId, std::unique_ptr<ShardReplica>> replicas_;
  std::map<ShardId, ShardClient> shard_clients_;
  PeerSessions peer_sessions_;
  NodeRoutes node_routes_;
  Leases leases_;
  Gossip gossip_;
  std::set<NodeId> earlier_nodes_;  // Nodes that last connected without support for verdicts.
  std::set<NodeId> met_nodes_;      // Nodes that have connected since this process began.
  PublisherEpochs publisher_epochs_;
  std::map<NodeId, std::deque<LeaseRequest>> lease_requests_;  // Each node's latest requests.
  Instant next_look_ = Instant::min();                         // Next check for expired leases.
  bool has_caught_up_ = false;
  bool is_ready_ = false;  // Result of the last lease check.
  Instant next_hand_over_ = Instant::min();
  bool leaving_ = false;
  std::uint64_t clients_ = 0;
  bool lacks_space_ = false;
  ShardId saved_last_;
  std::optional<ShardId> proposes_first_;  // Set while a full entry has to wait.
  Terms terms_;
  Reads reads_;
  struct Reader {
    NodeId node;
    std::uint64_t number = 0;  // ReadQuery::number.
  };
  std::map<raft::ReadToken, Reader> readers_;  // Pending reads of shards that are led here.
  std::uint64_t last_read_ = 0;
  std::vector<BehindOutboxes> behind_outboxes_;
  IncomingSnapshots incoming_snapshots_;
  // Holds the newest snapshot in transit to each remote replica.
  std::map<std::pair<raft::GroupId, raft::ReplicaId>, replica::SnapshotId> sending_;
  std::optional<replica::StoredState> opened_;  // Set between `snapshot` and `send_snapshot`.
  // Holds the number from which each lane was last resent, keyed by source and destination.
  std::map<std::pair<ShardId, ShardId>, LaneSequence> gaps_;
  Answers answers_;
  ToPeers to_peers_;
  bool has_room_ = true;                  // There is memory for more sessions.
  bool has_applied_ = false;              // An entry was applied or a role changed in this turn.
  std::vector<ShardId> with_new_routes_;  // Shards led here whose routes changed in this turn.
  std::string failure_;
};

}  // namespace godwit::shard_server
