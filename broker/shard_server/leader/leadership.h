// A Leadership is all the state that a replica has only while it leads. It is made when the replica
// becomes the leader and destroyed when it steps down, so nothing of it reaches another term.
//
//   request ──► Registrar ──► Proposals ──► (Raft, disk, replica) ──► Replies ──► Done
//                   └──► a clean client is answered at once
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/common/refused_publishers.h"
#include "broker/shard_server/leader/entry_times.h"
#include "broker/shard_server/leader/outline_feeds.h"
#include "broker/shard_server/leader/queue_guard.h"
#include "broker/shard_server/leader/registrar.h"
#include "broker/shard_server/leader/replies.h"

namespace godwit::shard_server {

class Leadership {
 public:
  // All of these outlive the leadership.
  struct Needs {
    const ServerIdentity& identity;
    const ServerLimits& limits;
    const LeaderRules& rules;
    const ShardReplica& replica;
    Lane& lane;                     // The lane from this process to the shard.
    records::CutoffTable& cutoffs;  // All that this process knows.
    records::ParkedTable& parked;
  };
  // `last` is the last index of the log.
  Leadership(const Needs& needs, raft::LogIndex last, Instant now);
  Leadership(const Leadership&) = delete;
  Leadership& operator=(const Leadership&) = delete;

  // Gives up all requests, because uncommitted entries may be lost. No other call may follow.
  void end(Answers& answers);
  // Returns true once the replica has applied the entries of all earlier leaders, so that its view
  // of every session is current.
  [[nodiscard]] bool knows_all() const {
    return needs_.replica.applied() >= leads_from_ || planted(Mutant::kAttachesTooEarly);
  }
  void set_policy(const access::Policy& policy) { guard_.set_policy(policy); }

  // --- requests --------------------------------------------------------------------------------

  // Takes a request from node `asker`, or directly from a front of this process if `asker` is 0.
  // `has_lease` means that no other node can lead at present; only an Open needs it.
  void request(Request request, NodeId asker, bool has_lease, Answers& answers);
  // Queues a command for the log. No requester waits for a reply.
  void propose(records::Command command) { proposals_.add(std::move(command)); }
  // Queues the batch of a node that has no replica, and so could not count its receivers.
  void propose_uncounted(records::PublishBatch batch);
  // Returns true once this leader has stopped waiting for reports of registered clients.
  [[nodiscard]] bool knows_clients() const { return knows_clients_; }
  // P-12: handles the Opens that have waited since this node became leader, as soon as it knows
  // which clients are connected already. `is_reached` says whether a node can report its clients.
  void admit(const std::function<bool(NodeId)>& is_reached, bool has_lease, Instant now,
             Answers& answers);

  // --- the log ---------------------------------------------------------------------------------

  // Returns the next entry, if work waits and not too many entries are in flight. The caller
  // proposes it, and then calls `proposed` or `end`.
  [[nodiscard]] std::optional<raft::Payload> next_entry(Instant now);
  void proposed(raft::LogPosition at, std::size_t bytes) { proposals_.proposed(at, bytes); }
  // Answers the requests that are done because the replica has applied this entry.
  void applied(raft::LogPosition at, Instant now, Answers& answers);
  // Returns when work is next due without new input. `is_held` means that the shard server takes no
  // entry from this leader at present.
  [[nodiscard]] Instant next_deadline(bool is_held) const;

  // Returns true if no turn has to look at this leadership before its next input or deadline.
  [[nodiscard]] bool may_rest() const {
    return knows_clients_ && !proposals_.has_urgent() && proposals_.entries_in_flight() == 0 &&
           !replies_.has_subscribed() && !feeds_.are_behind();
  }

  // --- processes that own sessions ---------------------------------------------------------------

  // Returns the attachment of this process; 0 means not attached yet.
  [[nodiscard]] records::Attachment attachment() const { return attachment_; }
  // Returns whether the log has an attachment of the node whose end is not proposed. Only such a
  // node may rely on routes, because every later leader finds it there and waits for it (P-1).
  [[nodiscard]] bool is_attached(NodeId node) const;
  // Records a process's attachment and returns the process, or null if it has not asked to attach.
  AttachedProcess* attach(const shard::Attached& attached);
  // Ends the attachment of each process that has had no lease granted for its length (P-7).
  using LengthOf = std::function<Duration(NodeId, const records::LaneId& process)>;
  void dismiss_lost_owners(const LengthOf& length_of, Instant now);

  [[nodiscard]] AttachedProcesses& processes() { return processes_; }
  [[nodiscard]] GrantedLeases& granted_leases() { return granted_leases_; }
  [[nodiscard]] OutlineFeeds& feeds() { return feeds_; }
  [[nodiscard]] const OutlineFeeds& feeds() const { return feeds_; }
  [[nodiscard]] Registrar& registrar() { return registrar_; }
  [[nodiscard]] const Registrar& registrar() const { return registrar_; }
  [[nodiscard]] EntryTimes& entry_times() { return entry_times_; }
  [[nodiscard]] Replies& replies() { return replies_; }
  [[nodiscard]] std::vector<shard::WillDue>& held_wills() { return held_wills_; }
  [[nodiscard]] const Proposals& proposals() const { return proposals_; }
  [[nodiscard]] Proposals& proposals() { return proposals_; }

 private:
  // A new leader waits at most this long for the processes to report their registered clients.
  static constexpr Duration kClientsToldMax = std::chrono::seconds(2);

  struct Early {
    Request request;
    NodeId asker;
  };

  [[nodiscard]] shard::Shard& shard() const { return needs_.replica.shard(); }
  void open(Request request, NodeId asker, bool has_lease, Answers& answers);
  // Queues a request for the log, or refuses it. `is_asked_again` marks a resent Open that was
  // already applied.
  void take(Request request, NodeId asker, bool is_asked_again, Answers& answers);
  // Returns true if too much waits already to accept this command.
  [[nodiscard]] bool is_full_for(const records::Command& command, std::size_t bytes) const;
  [[nodiscard]] bool is_due(Instant now) const;
  // Lets no newer message into the log while other shards have parked ones for this (P-30).
  void await_parked();
  // Fills in the fields that only the leader knows.
  void complete(records::Entry& entry, Instant now);

  const Needs needs_;
  const raft::LogIndex leads_from_;
  const Instant since_;
  records::Attachment attachment_;
  std::uint64_t cutoffs_logged_ = 0;  // A cursor in the table of the process.
  std::uint64_t parked_taken_ = 0;    // All had arrived at this value of ParkedTable::raises.
  bool knows_clients_;
  std::vector<Early> early_;  // Opens that arrived before this leader knew the clients.
  std::vector<shard::WillDue> held_wills_;  // These wait for messages of their clients (P-24).
  AttachedProcesses processes_;
  GrantedLeases granted_leases_;
  RefusedPublishers refused_publishers_;
  OutlineFeeds feeds_;
  QueueGuard guard_;
  Proposals proposals_;
  EntryTimes entry_times_;
  Registrar registrar_;
  Replies replies_;
};

}  // namespace godwit::shard_server
