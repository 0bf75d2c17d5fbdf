// A ShardReplica is this process's copy of one shard: its state machine, the requests that wait for
// the log, and the changes of state that are not on disk yet.
//
//   requests, publishes ──► waiting ──► one entry ──► (raft, disk) ──► apply ──► answers
//                                                                        └──► save, now and then
//
// A snapshot from another node replaces the state, but the waiting requests stay.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <unordered_set>

#include "broker/access/authentication/logins.h"
#include "broker/shard/shard.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/replica/attached_processes.h"
#include "broker/shard_server/replica/lane.h"
#include "broker/shard_server/replica/leases.h"
#include "broker/shard_server/replica/queue_guard.h"
#include "broker/shard_server/replica/refused_publishers.h"
#include "broker/shard_server/replica/registered.h"
#include "broker/shard_server/replica/shard_clock.h"
#include "cluster/raft/raft.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"
#include "storage/overlay.h"

namespace godwit::shard_server {

// An entry holds the largest record, the commands in front of it, and its denials.
inline constexpr std::size_t kEntryBytesMax =
    records::kRecordBytesMax + QueueGuard::kDenialBytesMax + (std::size_t{4} << 20U);

struct ServerLimits {
  // Limit on the entries of a shard that are on their way to the disk: one is being written, and
  // one fills meanwhile.
  std::size_t entries_in_flight_max = 2;
  std::size_t entry_bytes_max = std::size_t{512} << 10U;
  // An entry takes no more commands when applying it is this much work (common/command_size.h).
  std::size_t entry_work_max = 4'096;
  // While the unapplied entries of all shards have this many bytes, a shard with a full entry
  // waits. This bounds the data in front of a heartbeat, and the size of one write to the disk.
  std::size_t bytes_in_flight_max = std::size_t{8} << 20U;
  // Limit on the bytes that wait for the log, counted separately for the lane and for requests.
  // Anything beyond it is refused (kBusy).
  std::size_t waiting_bytes_max = std::size_t{8} << 20U;
  // A larger message or command is refused (kTooLarge).
  std::size_t record_bytes_max = records::kRecordBytesMax;
  std::size_t waiting_requests_max = 100'000;
  // Limit on the memory for sessions, subscriptions and delayed wills in all shards. Beyond it, new
  // persistent sessions are refused (kNoRoom).
  std::size_t session_bytes_max = SIZE_MAX;
  // P-3: limit on the QoS 2 messages that a shard still has to forward, counting one copy for each
  // destination. A new QoS 2 publish is accepted as long as the limit is not exceeded.
  std::size_t outbox_bytes_max = std::size_t{32} << 20U;
  // P-15: the state of a shard is written when this many bytes have changed, or after this time.
  std::size_t unwritten_bytes_max = std::size_t{8} << 20U;
  Duration unwritten_time_max = std::chrono::seconds(1);
  // A snapshot travels in chunks of this size; one row may make a chunk longer.
  std::size_t snapshot_chunk_bytes = replica::kChunkBytes;
  // The expiry interval of sessions without a connection is lowered to this value whenever a
  // process attaches to a shard led here.
  std::uint32_t session_expiry_seconds_max = UINT32_MAX;
};

// Values that do not change while the process runs.
struct ServerIdentity {
  NodeId node;
  std::uint16_t thread_count = 1;  // Number of fronts in this process.
  records::LaneId process;         // Random, drawn at the start (P-2).
  HashKey hash_key;                // Also random and drawn at the start.
  bool is_clustered = false;       // If true, fronts get retained messages from shards.
  std::uint16_t shard_count = 1;   // Number of shards in the cluster.
  // Shard time starts from this pair: Unix time and the node's clock at the start (P-14).
  records::ShardTime wall_at_start;
  Instant started;
};

[[nodiscard]] constexpr raft::GroupId group_of(ShardId shard) {
  return raft::GroupId(shard.value() + 1U);  // Group 0 is the meta group.
}
[[nodiscard]] constexpr ShardId shard_of(raft::GroupId group) {
  return ShardId(static_cast<std::uint16_t>(group.value() - 1U));
}

// A new leader waits at most this long for the processes to report their registered clients.
inline constexpr Duration kClientsToldMax = std::chrono::seconds(2);

class ShardReplica {
 public:
  struct Start {
    raft::SnapshotMeta applied;  // The position of the stored state.
    raft::LogIndex last;         // The last index of the recovered log.
    std::uint32_t generation;
  };
  // The store must outlive the shard replica.
  ShardReplica(ShardId shard, const ServerIdentity& identity, const ServerLimits& limits,
               const storage::Reader& store, const Start& start);

  Result<void, shard::ApplyError> load() { return state_->shard.load(); }

  // --- requests --------------------------------------------------------------------------------

  // Takes a request from node `asker`, or directly from a front of this process if `asker` is 0.
  void request(Request request, Answers& answers, NodeId asker = {});
  // Sets whether there is memory for another persistent session.
  void set_has_room(bool has_room) { has_room_ = has_room; }
  // Sets whether the Raft lease holds, so that no other node can lead. Call it before each Open.
  void set_has_lease(bool has_lease) { has_lease_ = has_lease; }
  // `logins` must outlive the replica's work. If it is null, every session's user can log in.
  void use(const access::Logins* logins) { logins_ = logins; }
  void set_policy(const access::Policy& policy) { guard_.set_policy(policy); }
  // Verdicts are decisions that the leader writes into entries: denials, users who can no longer
  // log in, and a lower session expiry. A replica of an earlier version would ignore them and end
  // up with another state, so no entry gets a verdict while there is such a replica.
  void write_verdicts(bool writes) { writes_verdicts_ = writes; }
  // A replica of an earlier version would also ignore Acks::count_until_fenced. Any client can
  // cause the case in which the flag matters, so it stays off until every other node has reported
  // its version.
  void count_late_acks(bool counts) { counts_late_acks_ = counts; }
  // Adds a publish to the lane of this process, whichever node leads.
  void append_to_lane(Publish publish, Answers& answers);
  // Queues a command for the log. No requester waits for a reply.
  void propose(records::Command command);
  // Queues a batch from the lane of another shard or process. LaneTaken reports the result.
  void take_from_lane(records::PublishBatch batch) { propose(std::move(batch)); }

  // --- the log ---------------------------------------------------------------------------------

  // Makes this replica the leader. `last` is the last index of the log at that moment.
  void lead(Answers& answers, raft::LogIndex last, Instant now);
  // Makes this replica a follower: another node leads, or may. Uncommitted proposals may be lost.
  void follow(Answers& answers);
  [[nodiscard]] bool leads() const { return leads_; }
  // Returns true if this replica leads and has applied all earlier entries, so that its view of
  // every session is current.
  [[nodiscard]] bool knows_all() const {
    return leads_ && (applied_.last.index >= leads_from_ || planted(Mutant::kAttachesTooEarly));
  }
  // Returns the time that an entry proposed now would carry.
  [[nodiscard]] records::ShardTime shard_time(Instant now) const { return clock_.at(now); }
  // Returns the next entry, if work waits and not too many entries are in flight. The caller
  // proposes it and then calls proposed().
  [[nodiscard]] std::optional<raft::Payload> next_entry(Instant now);
  void proposed(raft::LogPosition at, std::size_t bytes);
  [[nodiscard]] std::size_t bytes_in_flight() const { return bytes_in_flight_; }
  // Returns true if the next entry would be full.
  [[nodiscard]] bool has_much_waiting() const {
    return waiting_bytes_ + (lane_.has_unsent() ? lane_.bytes() : 0) >= limits_.entry_bytes_max;
  }
  // Applies an entry. The shard server then performs effects() if this node leads.
  Result<void, shard::ApplyError> apply(const raft::Entry& entry,
                                        const raft::Configuration& configuration, Instant now,
                                        Answers& answers);
  [[nodiscard]] const shard::Effects& effects() const { return effects_; }
  // Returns the last entry that the state contains. The Raft core counts the entries of a snapshot
  // as applied earlier, before the snapshot's rows are loaded.
  [[nodiscard]] raft::LogIndex applied() const { return applied_.last.index; }
  // Returns true if the last applied entry may have changed routes.
  [[nodiscard]] bool has_changed_routes() const { return routes_ == applied_.last.index; }
  [[nodiscard]] FrontRoutes& front_routes() { return front_routes_; }
  // Returns the entry up to which all fronts of this process know every route of this shard.
  [[nodiscard]] raft::LogIndex known_routes() const {
    return front_routes_.known(applied_.last.index);
  }
  // Replaces the state with the one that the store has under `generation`. After an error the old
  // state stays. This replica must not be the leader.
  Result<void, shard::ApplyError> install(const raft::SnapshotMeta& applied,
                                          std::uint32_t generation);
  // Returns the processes that own sessions of this shard, this one included. Empty on a follower.
  [[nodiscard]] AttachedProcesses& attached_processes() { return processes_; }
  // Records a process's attachment and returns the process, or null if it has not asked to attach.
  AttachedProcess* attach_reply(const shard::Attached& attached, Answers& answers);
  // Takes the clients that the former leader had registered for the newly attached process of
  // `node`. That process is told about each client that has a session or another connection by now.
  void hear_registered(NodeId node, std::vector<records::Open> clients, Answers& answers);
  // Removes a registered client that has disconnected.
  void unregister(const records::Unregistered& client) {
    registered_.leave(client.client_hash, client.epoch);
  }
  // Returns true once this leader has stopped waiting for reports of registered clients.
  [[nodiscard]] bool knows_clients() const { return knows_clients_; }
  // P-12: handles the Opens that have waited since this node became leader, as soon as it knows
  // which clients are connected already. `is_reached` says whether a node can report its clients.
  void admit(const std::function<bool(NodeId)>& is_reached, Instant now, Answers& answers);
  // Returns the leases that this replica has granted to other nodes as leader.
  [[nodiscard]] GrantedLeases& granted_leases() { return granted_leases_; }
  // Ends the attachment of each process whose lease has expired (P-7).
  void dismiss_lost_owners(Instant now);
  // Returns true if this leader has proposed to end the attachment.
  [[nodiscard]] bool is_lost(records::Attachment attachment) const {
    return lost_.contains(attachment);
  }
  // Answers each waiting SUBSCRIBE whose route every node knows by now (P-1).
  void answer_subscribed(Instant now, Answers& answers);
  [[nodiscard]] bool waits_for(NodeId node, Instant now) const;
  // Returns the lane from this process to the shard.
  [[nodiscard]] Lane& lane() { return lane_; }
  // Returns the attachment of this process while this node leads; 0 means not attached.
  [[nodiscard]] records::Attachment attachment() const { return attachment_; }

  // --- saving the state ------------------------------------------------------------------------

  // Returns nothing if no write is due, or if the previous write has not finished.
  [[nodiscard]] std::optional<replica::StateWrite> save_if_due(Instant now);
  [[nodiscard]] replica::StateWrite save();
  void saved();
  [[nodiscard]] raft::LogIndex saved_index() const { return saved_; }
  // Returns true while a write of the state is on its way to the disk.
  [[nodiscard]] bool saving() const { return saving_.has_value() || replaced_; }

  // Returns true if no command is pending, and no will or outgoing message waits.
  [[nodiscard]] bool is_idle() const;
  // Returns when work is next due without new input. `is_held` means that the shard server takes no
  // entry from this replica at present.
  [[nodiscard]] Instant next_deadline(bool is_held) const;
  [[nodiscard]] shard::Shard& shard() const { return state_->shard; }
  // Returns the generation of the state's rows in the store (P-15).
  [[nodiscard]] std::uint32_t generation() const { return state_->generation; }

 private:
  // One generation of the state, with its unwritten changes. The object never moves.
  struct State {
    State(const shard::ShardSetup& setup, const storage::Reader& store)
        : generation(setup.generation), overlay(store), shard(setup, overlay) {}
    const std::uint32_t generation;
    storage::Overlay overlay;
    shard::Shard shard;
  };
  struct Asker {
    NodeId node;  // 0 means that a front of this process asked directly.
    ThreadIndex thread;
    Registration registration = 0;
  };
  // The conditions that must hold, after a command is applied, before its requester gets Done.
  struct Goal {
    // A batch of retained messages is done when this session's queue is empty again, so that the
    // reader of those messages is no faster than the client.
    std::optional<records::SessionNumber> fills;
    // A PUBREL from a shard client is done when its exchange is complete, because a shard client
    // resends only requests that are not done.
    std::optional<records::Qos2Release> releases;
    // An Open from a shard client is done when this connection has been told the result, for the
    // same reason (AttachedProcess::pending_opens).
    std::optional<records::ConnectionNumber> opens;
    // A SUBSCRIBE or UNSUBSCRIBE of this session is done when every node knows the change and the
    // session's earlier ones are done.
    std::optional<records::SessionNumber> routes;
    std::vector<ShardId> groups;  // These shards must also know their group's new member.
  };
  // A command that waits for its place in the log.
  struct Waiting {
    std::optional<Asker> from;  // Empty if no requester waits for a reply.
    Token token;
    records::Command command;
    std::optional<std::uint64_t> opens;  // The client's hash, if it is an Open.
    Goal goal;
    // The lane's messages before this sequence number enter the log before the command.
    records::LaneSequence lane_end = {};
  };
  struct InFlight {
    raft::LogPosition at;
    std::size_t bytes = 0;
    std::vector<Waiting> told;  // The entry's requests, without their commands.
  };
  struct Subscribed {
    raft::LogIndex routes;
    std::vector<shard::OutboxAdded> news;  // Outbox messages that tell the shards of its groups.
    Waiting told;
  };

  struct Early {
    Request request;
    NodeId asker;
  };

  // Queues a request for the log, or refuses it. `is_asked_again` marks a resent Open that was
  // already applied.
  void take(Request request, bool is_asked_again, Answers& answers, NodeId asker);
  // Returns true if too much waits already to accept this command.
  [[nodiscard]] bool is_full_for(const records::Command& command, std::size_t bytes) const;
  // Returns true if the attachment exists and is not being ended.
  [[nodiscard]] bool may_open(records::Attachment attachment) const;
  // Returns true if the connection of `open` has the session already.
  [[nodiscard]] static bool is_open(const records::Open& open, const shard::DurableSession& there);
  // Decides an Open without a log entry (replica/replica_clients.cc). Returns nothing if the log
  // has to decide. `there` is the client's existing session, or null.
  [[nodiscard]] std::optional<records::SessionEvent> answer_of(const records::Open& open,
                                                               const shard::DurableSession* there,
                                                               NodeId asker);
  // Registers the client and returns its epoch, or 0 if it cannot be registered.
  [[nodiscard]] records::Epoch register_client(const records::Open& open, NodeId node);
  // Returns the user who has this client id, if that is another user who can no longer log in.
  [[nodiscard]] std::optional<std::string> gone_user_of(const records::Open& open,
                                                        const shard::DurableSession* there) const;
  // Proposes a session for any other connection that is registered under the same client id.
  void make_way_for(const records::Open& open);
  // Tells `node`, which still counts this client as registered, that the client has a session or
  // was taken over.
  void displace(NodeId node, const records::Open& open, Answers& answers) const;
  [[nodiscard]] bool something_waits(Instant now) const;
  // Fills in the fields that only the leader knows.
  void complete(records::Command& command) const;
  // Returns how many sessions of this shard get a copy of the message.
  [[nodiscard]] std::size_t receivers_of(std::string_view record) const;
  // Moves waiting commands into the entry, in order and as far as there is room.
  void take_waiting(records::Entry& entry);
  void step_down(Answers& answers);
  void answer(std::vector<Waiting>& told, Answers& answers, bool done);
  void answer_done(const Waiting& one, Answers& answers);
  void answer_when_known(Subscribed one, Answers& answers);
  [[nodiscard]] bool is_heard(const Waiting& one);
  [[nodiscard]] bool all_know(raft::LogIndex routes, Instant now) const;
  [[nodiscard]] bool all_know(const Subscribed& one, Instant now) const;
  // Returns the last outbox message for each of these shards. A shard that has taken that message
  // knows of the entry that was just applied.
  [[nodiscard]] std::vector<shard::OutboxAdded> news_for(const std::vector<ShardId>& groups) const;
  [[nodiscard]] static Goal goal_of(const records::Command& command, NodeId asker);
  // Returns true if the goal of an applied command is not reached yet.
  [[nodiscard]] bool is_under_way(const Goal& goal);
  void answer_completed(Answers& answers);
  void answer_opened(Answers& answers);

  const ServerIdentity& identity_;
  const ServerLimits& limits_;
  const storage::Reader& store_;
  std::unique_ptr<State> state_;
  std::unique_ptr<State> replaced_;  // The former state, while the commit thread writes from it.
  raft::SnapshotMeta applied_;
  raft::LogIndex saved_;
  std::optional<raft::LogIndex> saving_;
  std::optional<Instant> changed_;  // When the oldest change that is not written was made.
  Instant now_;                     // Time of this turn.
  ShardClock clock_;
  const raft::LogIndex read_back_;  // Entries up to this index are older than this process.

  const access::Logins* logins_ = nullptr;
  bool writes_verdicts_ = true;
  bool counts_late_acks_ = !identity_.is_clustered;
  bool has_room_ = true;
  bool has_lease_ = false;
  bool leads_ = false;
  bool follows_ = false;  // Another node leads, or may lead.
  raft::LogIndex leads_from_;
  Instant led_since_ = Instant::min();
  Registered registered_;
  records::Epoch last_registered_;
  bool knows_clients_ = false;  // The wait for the registered clients of all nodes is over.
  std::vector<Early> early_;    // Opens that arrived before that wait was over.
  AttachedProcesses processes_;
  GrantedLeases granted_leases_;
  FrontRoutes front_routes_;
  std::set<records::Attachment> lost_;  // Attachments for which OwnerLost is proposed.
  raft::LogIndex routes_;               // The last entry that may have changed routes.
  records::Attachment attachment_;      // This process's attachment while this node leads.
  Lane lane_;
  RefusedPublishers refused_publishers_;
  QueueGuard guard_;
  std::deque<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::vector<Waiting> entry_;  // Requests of the entry that is being proposed.
  std::deque<InFlight> in_flight_;
  std::size_t bytes_in_flight_ = 0;
  std::vector<Waiting> under_way_;  // Applied requests that wait for their Goal.
  // Applied requests that wait for other nodes.
  std::vector<Subscribed> subscribed_;
  std::multiset<records::SessionNumber> subscribing_;  // Sessions of the requests in `subscribed_`.
  std::unordered_multiset<std::uint64_t> opening_;     // Hashes of clients whose Open is under way.
  shard::Effects effects_;
};

}  // namespace godwit::shard_server
