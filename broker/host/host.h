// The shards of one thread: a driver of their Raft groups, a seat for each, and the way between
// fronts, logs, state machines and the commit thread.
//
// A turn: hand in what has arrived (requests, publishes, what the commit thread has finished, what
// other nodes say), call `turn`, and take what it made: answers for the fronts, work for the commit
// thread, frames and snapshots for other nodes.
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

#include "broker/host/arrivals.h"
#include "broker/host/correspondence.h"
#include "broker/host/envoy.h"
#include "broker/host/gossip.h"
#include "broker/host/node_routes.h"
#include "broker/host/peers.h"
#include "broker/host/probe.h"
#include "broker/host/reads.h"
#include "broker/host/seat.h"
#include "broker/host/speakers.h"
#include "broker/host/terms.h"
#include "broker/records/group_list.h"
#include "cluster/replica/commit_queue.h"
#include "cluster/replica/driver.h"

namespace godwit::host {

struct HostPorts {
  const storage::Store& store;  // Read only.
  Clock& clock;
  Random& random;
  raft::Probe& probe;
  MetricSheet& metrics;
};

// What the commit thread has finished, by the work it was given.
struct Finished {
  replica::WriteNumber number;
  std::vector<raft::GroupId> states;
  std::size_t staged = 0;
};
[[nodiscard]] Finished finished(const replica::CommitWork& work);

using records::LaneSequence;

class Host final : private replica::Transport,
                   private replica::StateMachine,
                   private replica::Observer {
 public:
  Host(const HostPorts& ports, const HostIdentity& identity, const HostLimits& limits,
       const replica::DriverOptions& options);
  ~Host() override;

  // A shard of this node starts, from what was recovered or created. The error says why it cannot.
  Result<void, shard::ApplyError> add(ShardId shard, raft::ReplicaId replica,
                                      raft::Recovered recovered, std::uint32_t generation);
  // The same in two steps, of which the first takes the time: several threads may each read a
  // shard.
  [[nodiscard]] Result<std::unique_ptr<Seat>, shard::ApplyError> read(
      ShardId shard, const raft::Recovered& recovered, std::uint32_t generation) const;
  Result<void, shard::ApplyError> add(std::unique_ptr<Seat> seat, raft::ReplicaId replica,
                                      raft::Recovered recovered);

  // Call this after all shards are added. `logins` outlives the last turn; it may be null.
  void use(const access::Logins* logins);
  // From now on these rules decide what is queued in the shards that are led here. Before the first
  // call, which comes after all shards are added, everything is queued.
  void set_policy(const access::Policy& policy);
  // That node has connected, and its version does or does not know verdicts (Seat::write_verdicts).
  void met(NodeId node, bool knows_verdicts);

  // --- what has arrived ------------------------------------------------------------------------

  // All that a front has to say in a turn; its memory is given back.
  void take(records::ShardMail& mail);
  void request(Request request);
  void publish(Publish publish);
  // A front knows these routes.
  void heard(const records::RoutesTold& routes);
  void finish(const Finished& finished);

  // --- from other nodes (host_peers.cc) --------------------------------------------------------

  void receive(NodeId from, replica::Frame frame);
  // In the order in which they were sent.
  void receive(NodeId from, records::Letter letter);
  // A frame or letter to this node was lost, or it cannot be reached.
  void unreachable(NodeId node);
  // That node, which may be this one, runs but is late with what it says (raft::Raft::delayed).
  void delayed(NodeId node);
  // The next chunk of a snapshot; when it is written, ToPeers::taken says so, and no other may come
  // before. Refused: the snapshot is over, and nothing has changed.
  Result<void, replica::SnapshotRefusal> receive_chunk(NodeId from, ByteView chunk);
  // What became of a SnapshotToSend; nothing: it did not arrive.
  void snapshot_sent(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to,
                     std::optional<raft::LogPosition> sent);

  // --- the turn --------------------------------------------------------------------------------

  void turn();
  [[nodiscard]] Answers take_answers() { return std::exchange(answers_, {}); }
  [[nodiscard]] std::vector<replica::CommitWork> take_work() { return queue_.take(); }
  // Of a node alone: nothing.
  [[nodiscard]] ToPeers take_to_peers() { return std::exchange(to_peers_, {}); }
  // Not empty: a replica cannot go on, and the process has to end. For a human.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  [[nodiscard]] bool has_work() const { return driver_.has_work(); }
  [[nodiscard]] Instant next_deadline() const;
  // By then a heartbeat is to be sent or answered.
  [[nodiscard]] Instant next_heartbeat() const { return ports_.clock.now() + heartbeat_interval_; }

  // What subscribed when it was loaded: the routes that fronts have to know before their first
  // publish. Later ones are told.
  void for_each_route(const std::function<void(const RouteTold&)>& visit);

  // Shared groups that have a session, in all shards.
  void for_each_group(const std::function<void(TenantId, records::GroupId)>& visit);

  // Of a node alone: every shard knows this process, and has what others had for it at the start.
  // So nobody reads a retained message that a newer one is on its way to replace.
  [[nodiscard]] bool has_settled() const;
  // The routes among the answers are not told: whoever asks knows them by for_each_route.
  void forget_routes_told();
  // Nothing that was asked is under way, and nothing is owed to anybody.
  [[nodiscard]] bool is_idle() const;
  // This node will stop: other nodes are to lead its shards. When it is idle, they do if they can.
  void leave();
  // Any thread may read the metrics in it.
  [[nodiscard]] const Probe& probe() const { return probe_; }
  // For others to know: how many are connected to this process, and whether little is free on its
  // disk.
  void has_clients(std::uint64_t count) { clients_ = count; }
  void lacks_space(bool lacks) { lacks_space_ = lacks; }
  // All nodes, as they are known here.
  [[nodiscard]] const Gossip& gossip() const { return gossip_; }
  // Clients can have sessions of every shard here.
  [[nodiscard]] bool is_ready() const { return is_ready_; }

  // Everything that has changed goes to the commit thread now: before an orderly end.
  void save_all();
  [[nodiscard]] Seat& seat(ShardId shard) { return *seats_.at(shard); }
  // This node's replica of it.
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

  // Letters (host_letters.cc).
  void write_letters();
  // What fronts ask of shards that are led here.
  void ask_own_seats();
  // What this process or another one asks of a shard that is led here.
  void ask(Seat& seat, Request request, NodeId asker);
  void admit(Seat& seat);
  [[nodiscard]] bool has_lease(ShardId shard) const;
  // The two begin anew.
  void meet(NodeId node);
  void read(NodeId from, records::Letter& letter);
  void read_as_owner(NodeId from, records::Letter& letter);
  void read_as_leader(NodeId from, records::Letter& letter);
  void hear(const records::LaneNews& news);
  void hear(Answers::One one);
  void rewind(Lane& lane, LaneSequence expected);
  // Null: it is not led here.
  [[nodiscard]] Seat* leading_seat(ShardId shard);
  // To the fronts of this process, or of others.
  void hand_on(Answers& answers);
  void tell(const Guest& guest, ThreadIndex to, Answer answer);
  void bring_batch(ShardId to, records::PublishBatch batch);
  void bring(const records::NodePublish& message);
  // By way of a node that reaches it (P-20). False: none does, or there is no need.
  [[nodiscard]] bool bring_around(NodeId to, const std::string& record);
  void hear(NodeId from, records::Relayed message);
  // What is published there at QoS 0, unless it comes too late (P-22).
  void hear(records::ForNode message);
  // To where the lane begins.
  void tell_lane(ShardId by, const records::LaneId& lane, LaneSequence sequence, bool is_taken);
  // What the shards led here have of that one, to whoever leads it.
  void tell_taken(ShardId source);
  // All that shards led here have for it.
  void resend_outboxes(ShardId to);
  // Another node that leads it; nothing: this one, or nobody that is known.
  [[nodiscard]] std::optional<NodeId> leader_of(ShardId shard) const;
  void receive_guests(ShardId shard, Seat& seat);
  void welcome(ShardId shard, Seat& seat, const shard::Attached& attached);

  // Gossip (host_gossip.cc).
  [[nodiscard]] records::NodeStatus status() const;
  void hear(const std::vector<records::NodeStatus>& statuses);

  // Leaders (host_leaders.cc).
  void keep_leaders_calm(Instant now);
  void hand_over_leaders(Instant now);
  // Who should lead it instead of this node; nothing: nobody.
  [[nodiscard]] std::optional<raft::ReplicaId> successor(ShardId shard, Seat& seat) const;
  [[nodiscard]] bool waits_for_disk(Instant now) const;
  [[nodiscard]] bool keeps_up(ShardId shard, Seat& seat, const raft::Member& member) const;

  // Leases (host_leases.cc).
  void keep_leases(Instant now);
  void answer_lease_requests(Instant now);
  void answer_lease_request(NodeId node, LeaseRequest& request, Instant now);
  void ask_for_leases(NodeId node, records::Letter& letter, Instant now);
  void tell_standings();
  // Somebody waits until every node knows routes that were committed in this turn.
  void hurry_routes();
  // Fronts have been told of this entry's, and are asked whether they know them.
  void know_routes(ShardId shard, Seat& seat, raft::LogIndex index);
  void heard(ShardId shard, const records::RoutesTold& routes);
  // It is led here, and a quorum has confirmed that.
  void confirm(ShardId shard);

  // Retained messages (host_retained.cc).
  void tell_retained(ShardId shard, std::string record, std::chrono::milliseconds age);
  void tell_retained(ShardId shard, const shard::Effects& effects);
  void for_each_retained_of(
      ShardId shard,
      const std::function<void(ByteView record, std::chrono::milliseconds age)>& visit);
  [[nodiscard]] std::set<std::pair<TenantId, std::string>> retained_topics(ShardId shard);
  // Another state has taken the place of one with these topics.
  void tell_all_retained(ShardId shard, std::set<std::pair<TenantId, std::string>> before);
  void ask_leaders(Instant now);
  // Of a shard that is led here.
  void read_index(const records::ReadQuery& query, NodeId asker);
  void answer_readers();
  // On its way from one shard to another, where it will be kept.
  struct Promised {
    ShardId from;
    ShardId to;
    LaneSequence sequence;
  };
  struct BehindOutboxes {
    Reads::Reader reader;  // As it goes on.
    std::vector<Promised> promised;
  };
  [[nodiscard]] std::vector<Promised> promised_by_all();
  void look_at_outboxes();

  void give_up(const std::vector<records::GivenUp>& all);
  void propose();
  // `bytes_in_flight` counts the entries of all shards. Returns false if a large entry has to wait.
  bool propose(ShardId shard, Seat& seat, std::size_t& bytes_in_flight, Instant now);
  // Whoever leads it next is asked, not this node.
  [[nodiscard]] bool is_handed_over(ShardId shard) const;
  // Of one shard a turn: often all have changed in the same moment, and clients would wait for all.
  void save_due();
  void give_fetched();
  void count_holdings();
  void fail_with(ShardId shard, const std::string& text);
  void tell_routes(ShardId shard, const shard::Effects& effects);
  void for_each_route_of(ShardId shard, const std::function<void(const RouteTold&)>& visit);
  // What follows from an entry of a shard that is led here.
  void perform(ShardId shard, Seat& seat, const shard::Effects& effects);
  void resend_outbox(ShardId shard, const records::Destination& to, LaneSequence from);
  // A shard has refused what came too early by another's lane.
  void close_gap(ShardId from, ShardId to, LaneSequence expected);
  void send_outbox(ShardId shard, const records::Destination& to, LaneSequence sequence,
                   const records::OutboxRow& row);

  // Effects, one each.
  struct Performer;

  const HostPorts ports_;
  Probe probe_;
  const HostIdentity identity_;
  const HostLimits limits_;
  const Duration heartbeat_interval_;
  replica::CommitQueue queue_;
  replica::Driver driver_;
  std::map<ShardId, std::unique_ptr<Seat>> seats_;
  std::map<ShardId, Envoy> envoys_;
  Correspondence correspondence_;
  NodeRoutes node_routes_;
  Leases leases_;
  Gossip gossip_;
  std::set<NodeId> earlier_nodes_;  // Their version did not know verdicts when they last connected.
  std::set<NodeId> met_nodes_;      // They have connected since this process began.
  Speakers speakers_;
  std::map<NodeId, std::deque<LeaseRequest>> lease_requests_;  // Of others, the last ones.
  Instant next_look_ = Instant::min();                         // For leases that have ended.
  bool has_caught_up_ = false;
  bool is_ready_ = false;  // As it was then.
  Instant next_hand_over_ = Instant::min();
  bool leaving_ = false;
  std::uint64_t clients_ = 0;
  bool lacks_space_ = false;
  ShardId saved_last_;
  std::optional<ShardId> proposes_first_;  // It is set while a full entry has to wait.
  Terms terms_;
  Reads reads_;
  struct Reader {
    NodeId node;
    std::uint64_t number = 0;  // ReadQuery::number.
  };
  std::map<raft::ReadToken, Reader> readers_;  // Of shards that are led here.
  std::uint64_t last_read_ = 0;
  std::vector<BehindOutboxes> behind_outboxes_;
  Arrivals arrivals_;
  // Of each replica elsewhere the newest snapshot that is on its way there.
  std::map<std::pair<raft::GroupId, raft::ReplicaId>, replica::SnapshotId> sending_;
  std::optional<replica::StoredState> opened_;  // Between `snapshot` and `send_snapshot`.
  // By source and destination, from where a lane was sent again last.
  std::map<std::pair<ShardId, ShardId>, LaneSequence> gaps_;
  Answers answers_;
  ToPeers to_peers_;
  bool has_room_ = true;                  // For more sessions.
  bool has_applied_ = false;              // In this turn.
  std::vector<ShardId> with_new_routes_;  // The same, of those that are led here.
  std::string failure_;
};

}  // namespace godwit::host
