// A shard's seat in this process: its state machine, what was asked of it and waits for the log,
// and what it has decided and is not written.
//
//   requests, publishes ──► waiting ──► one entry ──► (raft, disk) ──► apply ──► answers
//                                                                        └──► save, now and then
//
// Another node's snapshot puts a new state in its place; what is asked of the seat stays.
//
// Owned by the host, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <unordered_set>

#include "broker/access/logins.h"
#include "broker/host/guests.h"
#include "broker/host/lane.h"
#include "broker/host/leases.h"
#include "broker/host/mutant.h"
#include "broker/host/queue_guard.h"
#include "broker/host/registered.h"
#include "broker/host/shard_clock.h"
#include "broker/host/turned_away.h"
#include "broker/shard/shard.h"
#include "cluster/raft/raft.h"
#include "cluster/replica/commit_cycle.h"
#include "cluster/replica/snapshot_chunk.h"
#include "storage/overlay.h"

namespace godwit::host {

// An entry holds the largest record, the commands in front of it, and its denials.
inline constexpr std::size_t kEntryBytesMax =
    records::kRecordBytesMax + QueueGuard::kDenialBytesMax + (std::size_t{4} << 20U);

struct HostLimits {
  // Entries of a shard that are on their way to the disk: one that is being written, one that
  // gathers meanwhile.
  std::size_t entries_in_flight_max = 2;
  std::size_t entry_bytes_max = std::size_t{512} << 10U;
  // An entry takes no more commands when applying it is this much work (command_size.h).
  std::size_t entry_work_max = 4'096;
  // While the entries of all shards that are not applied yet have so many bytes, a shard with a
  // full entry waits. This bounds what stands in front of a heartbeat, and one write to the disk.
  std::size_t bytes_in_flight_max = std::size_t{8} << 20U;
  // What waits to become entries, by lanes and as requests, each; more is refused (kBusy).
  std::size_t waiting_bytes_max = std::size_t{8} << 20U;
  // A larger message or command is refused (kTooLarge).
  std::size_t record_bytes_max = records::kRecordBytesMax;
  std::size_t waiting_requests_max = 100'000;
  // Of all shards: sessions, subscriptions and delayed wills, in memory. Beyond it no session is
  // made that outlasts its connection (kNoRoom).
  std::size_t session_bytes_max = SIZE_MAX;
  // P-3: of messages at QoS 2 that a shard still has to bring to others, a copy for each. One more
  // may begin below that.
  std::size_t outbox_bytes_max = std::size_t{32} << 20U;
  // P-15: the state of a shard is written when so much has changed, or after that time.
  std::size_t unwritten_bytes_max = std::size_t{8} << 20U;
  Duration unwritten_time_max = std::chrono::seconds(1);
  // A snapshot travels in chunks of this size; one row may make a chunk longer.
  std::size_t snapshot_chunk_bytes = replica::kChunkBytes;
  // Absent sessions are cut to this interval whenever a process attaches to a shard led here.
  std::uint32_t session_expiry_seconds_max = UINT32_MAX;
};

// What does not change while the process runs.
struct HostIdentity {
  NodeId node;
  std::uint16_t thread_count = 1;  // Fronts of this process.
  records::LaneId process;         // Random, drawn at the start (P-2).
  HashKey hash_key;                // The same.
  bool is_clustered = false;       // Fronts have retained messages from shards.
  std::uint16_t shard_count = 1;   // Of the cluster.
  // Unix time and the node's clock at the start: shard time goes on from there (P-14).
  records::ShardTime wall_at_start;
  Instant started;
};

[[nodiscard]] constexpr raft::GroupId group_of(ShardId shard) {
  return raft::GroupId(shard.value() + 1U);  // 0 is the meta group's.
}
[[nodiscard]] constexpr ShardId shard_of(raft::GroupId group) {
  return ShardId(static_cast<std::uint16_t>(group.value() - 1U));
}

// Processes that have clients of a shard say so when they hear of a new leader. They are not waited
// for longer.
inline constexpr Duration kClientsToldMax = std::chrono::seconds(2);

class Seat {
 public:
  // `applied`: what the store's state holds; `last`: of the log that is read back. The store
  // outlives the seat.
  Seat(ShardId shard, const HostIdentity& identity, const HostLimits& limits,
       const storage::Reader& store, const raft::SnapshotMeta& applied, raft::LogIndex last,
       std::uint32_t generation);

  Result<void, shard::ApplyError> load() { return state_->shard.load(); }

  // --- what is asked ---------------------------------------------------------------------------

  // Of a front of this process, or of `asker`.
  void request(Request request, Answers& answers, NodeId asker = {});
  // For one session more that outlasts its connection.
  void has_room(bool has_room) { has_room_ = has_room; }
  // Nobody else can lead meanwhile. To be said before each Open.
  void has_lease(bool has_lease) { has_lease_ = has_lease; }
  // `logins` outlives the seat's work. Without it, every owner of a session can log in.
  void use(const access::Logins* logins) { logins_ = logins; }
  void set_policy(const access::Policy& policy) { guard_.set_policy(policy); }
  // Verdicts are denials, gone users and a lower expiry. A replica of an earlier version would pass
  // over them and end up with another state, so no entry gets one while there is such a replica.
  void write_verdicts(bool writes) { writes_verdicts_ = writes; }
  // The same holds for Acks::count_until_fenced. Any client can cause that, so it also stays off
  // until every other node has said which version it has.
  void count_late_acks(bool counts) { counts_late_acks_ = counts; }
  // By this process's lane, whoever leads.
  void publish(Publish publish, Answers& answers);
  // From this process itself: nobody waits for it.
  void propose(records::Command command);
  // Another shard's lane; what comes of it is told by LaneTaken.
  void take_from_lane(records::PublishBatch batch) { propose(std::move(batch)); }

  // --- what the log says -----------------------------------------------------------------------

  // `last`: of the log as it is then.
  void lead(Answers& answers, raft::LogIndex last, Instant now);
  // Somebody else leads, or may. What was proposed and is not committed may be lost.
  void follow(Answers& answers);
  [[nodiscard]] bool leads() const { return leads_; }
  // It leads, and its state has everything that was there before: what it says of a session is
  // true.
  [[nodiscard]] bool knows_all() const {
    return leads_ && (applied_.last.index >= leads_from_ || planted(Mutant::kWelcomesTooEarly));
  }
  // What an entry would say that was proposed now.
  [[nodiscard]] records::ShardTime shard_time(Instant now) const { return clock_.at(now); }
  // The next entry, if something waits and not too much is on its way. Then proposed().
  [[nodiscard]] std::optional<raft::Payload> next_entry(Instant now);
  void proposed(raft::LogPosition at, std::size_t bytes);
  [[nodiscard]] std::size_t bytes_in_flight() const { return bytes_in_flight_; }
  // The next entry would be a full one.
  [[nodiscard]] bool has_much_waiting() const {
    return waiting_bytes_ + (lane_.has_unsent() ? lane_.bytes() : 0) >= limits_.entry_bytes_max;
  }
  // What follows is in `effects`, to be done by the host if this node leads.
  Result<void, shard::ApplyError> apply(const raft::Entry& entry,
                                        const raft::Configuration& configuration, Instant now,
                                        Answers& answers);
  [[nodiscard]] const shard::Effects& effects() const { return effects_; }
  // What its state has. The core counts those of a snapshot earlier, when their rows are not read.
  [[nodiscard]] raft::LogIndex applied() const { return applied_.last.index; }
  // The last entry has.
  [[nodiscard]] bool has_changed_routes() const { return routes_ == applied_.last.index; }
  [[nodiscard]] FrontRoutes& front_routes() { return front_routes_; }
  // Every route of this shard up to there is known to all fronts of this process.
  [[nodiscard]] raft::LogIndex known_routes() const {
    return front_routes_.known(applied_.last.index);
  }
  // From here on the state is the one that the store has under this generation. After an error it
  // is the old one. Only while it follows.
  Result<void, shard::ApplyError> install(const raft::SnapshotMeta& applied,
                                          std::uint32_t generation);
  // Those who own sessions of this shard, while it leads; this process is one of them.
  [[nodiscard]] Guests& guests() { return guests_; }
  // Null: it is none of them.
  Guest* welcome(const shard::Attached& attached, Answers& answers);
  // A process of this node is welcome: these are its clients that the last leader had registered.
  // It hears of those that have a session by now, or another connection.
  void hear_registered(NodeId node, std::vector<records::Open> clients, Answers& answers);
  // One of them has gone.
  void unregister(const records::Unregistered& client) {
    registered_.leave(client.client_hash, client.epoch);
  }
  // P-12: lets in who has come since this node leads, as soon as it knows who is connected already.
  // `is_reached`: a node that could say so.
  [[nodiscard]] bool knows_clients() const { return knows_clients_; }
  void admit(const std::function<bool(NodeId)>& is_reached, Instant now, Answers& answers);
  // What other nodes may do while it leads.
  [[nodiscard]] Allowances& allowances() { return allowances_; }
  // Those who own sessions here and have had no leave for too long own nothing any more (P-7).
  void dismiss_lost_owners(Instant now);
  // It is being dismissed.
  [[nodiscard]] bool is_lost(records::Attachment attachment) const {
    return lost_.contains(attachment);
  }
  // A SUBSCRIBE is done when every node knows its route (P-1).
  void answer_subscribed(Instant now, Answers& answers);
  [[nodiscard]] bool waits_for(NodeId node, Instant now) const;
  // This process's.
  [[nodiscard]] Lane& lane() { return lane_; }
  // This process's, while this node leads; 0: not attached.
  [[nodiscard]] records::Attachment attachment() const { return attachment_; }

  // --- what is written -------------------------------------------------------------------------

  // Nothing: nothing is due, or the last one is not written yet.
  [[nodiscard]] std::optional<replica::StateWrite> save_if_due(Instant now);
  [[nodiscard]] replica::StateWrite save();
  void saved();
  [[nodiscard]] raft::LogIndex saved_index() const { return saved_; }
  // One is on its way to the disk.
  [[nodiscard]] bool saving() const { return saving_.has_value() || replaced_; }

  // Nothing is under way, and no will or message for somebody else waits.
  [[nodiscard]] bool is_idle() const;
  // When something is due without news.
  // `is_held`: the host takes no entry from it at present.
  [[nodiscard]] Instant next_deadline(bool is_held) const;
  [[nodiscard]] shard::Shard& shard() const { return state_->shard; }
  // Of its state's rows (P-15).
  [[nodiscard]] std::uint32_t generation() const { return state_->generation; }

 private:
  // One generation of the state, and what of it is not written. Never moves.
  struct State {
    State(const shard::ShardSetup& setup, const storage::Reader& store)
        : generation(setup.generation), overlay(store), shard(setup, overlay) {}
    const std::uint32_t generation;
    storage::Overlay overlay;
    shard::Shard shard;
  };
  struct Asker {
    NodeId node;  // 0: this one.
    ThreadIndex thread;
    Visit visit = 0;
  };
  // What has to be true after an entry before its asker hears that it is done.
  struct Goal {
    // Of retained messages: their session's queue is empty again, so that whoever reads them for it
    // is no faster than its client.
    std::optional<records::SessionNumber> fills;
    // A PUBREL that came from another node: it is completed, for only what is not done is told
    // again.
    std::optional<records::Qos2Release> releases;
    // The same of an Open: this connection has heard what became of it (Guest::openings).
    std::optional<records::ConnectionNumber> opens;
    // Every node knows what this session subscribes or unsubscribes, in that order.
    std::optional<records::SessionNumber> routes;
    std::vector<ShardId> groups;  // And these know the new member of a group of theirs.
  };
  // Something that waits for its place in the log.
  struct Waiting {
    std::optional<Asker> from;  // Nothing: nobody waits for it.
    Token token;
    records::Command command;
    std::optional<std::uint64_t> opens;  // The client's hash, if it is an Open.
    Goal goal;
    records::LaneSequence lane_end =
        {};  // The lane's messages before this one enter the log first.
  };
  struct InFlight {
    raft::LogPosition at;
    std::size_t bytes = 0;
    std::vector<Waiting> told;  // Without their commands.
  };
  struct Subscribed {
    raft::LogIndex routes;
    std::vector<shard::OutboxAdded> news;  // What groups elsewhere hear of it.
    Waiting told;
  };

  struct Early {
    Request request;
    NodeId asker;
  };

  // Into the log. `is_asked_again`: an Open that was done.
  void take(Request request, bool is_asked_again, Answers& answers, NodeId asker);
  // Too much waits already.
  [[nodiscard]] bool is_full_for(const records::Command& command, std::size_t bytes) const;
  // By a process elsewhere.
  [[nodiscard]] bool may_open(records::Attachment attachment) const;
  // This connection has the session already.
  [[nodiscard]] static bool is_open(const records::Open& open, const shard::DurableSession& there);
  // Clients without a session (seat_clients.cc). Nothing: the log has to say what becomes of it.
  // `there`: the one that its client has; null: none.
  [[nodiscard]] std::optional<records::SessionEvent> answer_of(const records::Open& open,
                                                               const shard::DurableSession* there,
                                                               NodeId asker);
  // Under which epoch; 0: it cannot be.
  [[nodiscard]] records::Epoch register_client(const records::Open& open, NodeId node);
  // Returns the user who has this client id, if that is another one who can no longer log in.
  [[nodiscard]] std::optional<std::string> gone_user_of(const records::Open& open,
                                                        const shard::DurableSession* there) const;
  // Whoever is registered under its client id has a session first.
  void make_way_for(const records::Open& open);
  // Its node takes this client for registered.
  void displace(NodeId node, const records::Open& open, Answers& answers) const;
  [[nodiscard]] bool something_waits(Instant now) const;
  // Adds what only the leader knows.
  void complete(records::Command& command) const;
  // Returns how many sessions of this shard get a copy of the message.
  [[nodiscard]] std::size_t receivers_of(std::string_view record) const;
  // Moves what waits into the entry, in order and as far as there is room.
  void take_waiting(records::Entry& entry);
  void step_down(Answers& answers);
  void answer(std::vector<Waiting>& told, Answers& answers, bool done);
  void answer_done(const Waiting& one, Answers& answers);
  void answer_when_known(Subscribed one, Answers& answers);
  [[nodiscard]] bool is_heard(const Waiting& one);
  [[nodiscard]] bool all_know(raft::LogIndex routes, Instant now) const;
  [[nodiscard]] bool all_know(const Subscribed& one, Instant now) const;
  // Up to where these shards have to have heard what was just applied.
  [[nodiscard]] std::vector<shard::OutboxAdded> news_for(const std::vector<ShardId>& groups) const;
  [[nodiscard]] static Goal goal_of(const records::Command& command, NodeId asker);
  // Applied, and its goal is not reached yet.
  [[nodiscard]] bool is_under_way(const Goal& goal);
  void answer_completed(Answers& answers);
  void answer_opened(Answers& answers);

  const HostIdentity& identity_;
  const HostLimits& limits_;
  const storage::Reader& store_;
  std::unique_ptr<State> state_;
  std::unique_ptr<State> replaced_;  // Until the commit thread is done with what it has of it.
  raft::SnapshotMeta applied_;
  raft::LogIndex saved_;
  std::optional<raft::LogIndex> saving_;
  std::optional<Instant> changed_;  // When the oldest change that is not written was made.
  Instant now_;                     // Of this turn.
  ShardClock clock_;
  const raft::LogIndex read_back_;  // Entries up to there are older than this process.

  const access::Logins* logins_ = nullptr;
  bool writes_verdicts_ = true;
  bool counts_late_acks_ = !identity_.is_clustered;
  bool has_room_ = true;
  bool has_lease_ = false;
  bool leads_ = false;
  bool follows_ = false;  // There is somebody else who leads, or may.
  raft::LogIndex leads_from_;
  Instant led_since_ = Instant::min();
  Registered registered_;
  records::Epoch last_registered_;
  bool knows_clients_ = false;  // Of other nodes too: who is registered with the last leader.
  std::vector<Early> early_;    // Until then.
  Guests guests_;
  Allowances allowances_;
  FrontRoutes front_routes_;
  std::set<records::Attachment> lost_;  // An entry will say so.
  raft::LogIndex routes_;               // The last entry that may have changed them.
  records::Attachment attachment_;      // This process's, among them.
  Lane lane_;
  TurnedAway turned_away_;
  QueueGuard guard_;
  std::deque<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::vector<Waiting> entry_;  // Of the entry that is being proposed.
  std::deque<InFlight> in_flight_;
  std::size_t bytes_in_flight_ = 0;
  std::vector<Waiting> under_way_;                     // Applied; their goal is not reached.
  std::vector<Subscribed> subscribed_;                 // The same, of routes.
  std::multiset<records::SessionNumber> subscribing_;  // Whose those are.
  std::unordered_multiset<std::uint64_t> opening_;     // Hashes of clients whose Open is under way.
  shard::Effects effects_;
};

}  // namespace godwit::host
