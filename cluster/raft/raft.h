// Raft is one replica of one Raft group, as a step function: events go in, `ready()` says what to
// do.
//
//   driver:  raft.tick(now);  raft.step(message, now);  raft.propose(batch);  raft.read(token);
//            while (raft.has_ready()) { Ready ready = raft.ready(); ... }
//            raft.persisted(number)            when the storage has made a request durable
//
// The core has no clock, socket, disk, thread or randomness; the driver passes in what it needs.
// The core never blocks and never throws. An invalid message from a peer is refused with a reason
// and changes nothing. A failed CHECK is our bug and ends the process.
//
// The driver of the group (cluster/replica) owns the object and uses it on the group's shard
// thread. docs/internals/raft.md explains the core; types/ids.h names the papers.
#pragma once

#include <span>
#include <variant>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cluster/raft/roles/candidate.h"
#include "cluster/raft/roles/follower.h"
#include "cluster/raft/roles/leader.h"
#include "cluster/raft/setup.h"
#include "cluster/raft/state/self.h"
#include "cluster/raft/types/configuration.h"
#include "cluster/raft/types/message.h"
#include "cluster/raft/types/ready.h"
#include "cluster/raft/types/refusal.h"

namespace godwit::raft {

// The position of a batch of proposals in the leader's log. A proposal is committed when ready()
// returns an entry of this term at its index, and lost when it returns an entry of another term.
struct Proposed {
  LogPosition first;
  LogPosition last;
};

class Raft {
 public:
  Raft(Setup setup, Instant now);
  Raft(const Raft&) = delete;
  Raft& operator=(const Raft&) = delete;

  // --- events ----------------------------------------------------------------------------------

  // Advances the time. Call it at least once a heartbeat interval, and first in each turn.
  void tick(Instant now);
  // Handles a message from a peer. A refused message is already counted and has changed nothing.
  Result<void, Refusal> step(Message message, Instant now);
  // Reports that everything up to and including this request is durable.
  void persisted(PersistNumber number);
  // Delivers the answer to a Fetch.
  void fetched(Fetched fetched);
  // Reports that the storage has dropped its log up to and including `index`, which is applied and
  // durable.
  void compacted(LogIndex index);
  // Reports that a snapshot that ready() asked for was sent to the peer, or could not be sent.
  void snapshot_sent(ReplicaId to, std::optional<LogPosition> sent);
  // Reports that an append to `to`, with the entries from `first` on, was not sent and never may
  // be. The peer gets a snapshot instead.
  void withheld(ReplicaId to, LogIndex first);
  // Reports that messages to `replica` did not arrive. A leader then sends it one append at a time
  // until it answers.
  void unreachable(ReplicaId replica);
  // Reports that the connection to `replica` has ended, as it does when a process dies. If that is
  // the leader, the next election begins sooner (Options::lost_leader_percent).
  void lost(ReplicaId replica, Instant now);
  // Reports that `replica`, which may be this one, is running but late with its messages. A
  // follower then waits longer for that leader, and a leader for its quorum. No lease or read
  // relies on this.
  void delayed(ReplicaId replica, Instant now);

  // --- requests of this node -------------------------------------------------------------------

  // Appends commands to the leader's log, in order, all or none.
  Result<Proposed, ProposeError> propose(std::span<const Payload> batch);
  // Makes `target` (not joint) the configuration, through a joint one if voters change. Only one
  // change may be pending; the leader leaves the joint configuration by itself.
  Result<Proposed, ProposeError> change_configuration(const Configuration& target);
  // Returns why commands would be refused now, or nothing if they would be accepted.
  [[nodiscard]] std::optional<ProposeError> refuses_proposals() const;
  // Asks for an index from which a read is linearizable; the answer comes by Ready::reads.
  Result<void, ProposeError> read(ReadToken token);
  // Sends the commit index to the followers now. Only useful if Options::tells_commits is off.
  void tell_commit();
  // Hands leadership to a voter, or gives up after an election timeout.
  Result<void, ProposeError> transfer_leadership(ReplicaId target);

  // --- output ----------------------------------------------------------------------------------

  [[nodiscard]] bool has_ready() const;
  // With Apply::kLater the committed entries stay for a later call. With kOnly all else stays, and
  // so do they while a new role is not reported; that call uses neither probe nor random numbers.
  [[nodiscard]] Ready ready(Apply apply = Apply::kNow);

  // --- queries ---------------------------------------------------------------------------------

  [[nodiscard]] RoleChange role() const;
  [[nodiscard]] Term term() const { return self_.term(); }
  [[nodiscard]] const HardState& hard_state() const { return self_.hard_state(); }
  [[nodiscard]] LogIndex commit() const { return self_.log.commit(); }
  [[nodiscard]] const Log& log() const { return self_.log; }
  [[nodiscard]] const Configuration& configuration() const { return self_.configuration(); }
  // Returns the index of the entry that holds the configuration; both commit together.
  [[nodiscard]] LogIndex configuration_index() const { return self_.configurations.latest_index(); }
  // Returns when the next timer expires; the driver may sleep until then.
  [[nodiscard]] Instant next_deadline() const;
  // Returns the latest instant at which this replica is known to have led, as confirmed later by a
  // quorum. P-1 and P-7 rely on it. Returns nothing if it is not leader, or not yet confirmed in
  // this term.
  [[nodiscard]] std::optional<Instant> quorum_confirmed_at() const;
  // Returns an instant before which no other replica can become leader. Without a valid lease, the
  // result is empty or in the past.
  [[nodiscard]] std::optional<Instant> lease_until() const;
  // Returns the leader's view of its peers, or null in other roles.
  [[nodiscard]] const Leader* leader() const { return std::get_if<Leader>(&role_); }

 private:
  using Role = std::variant<Follower, Candidate, Leader>;

  void become_follower(Term term, ReplicaId leader);
  void campaign(bool pre_vote, bool transfer);
  void become_leader();
  void follow(Transition transition);

  // Handles the term of a message before its content (paper, section 5.1). Returns false if the
  // message needs no further handling.
  bool settle_term(const Message& message);
  void answer_old_term(const Message& message);
  [[nodiscard]] Follower* follower_of(ReplicaId leader_replica);
  // Each overload handles one kind of body, after settle_term.
  Result<void, Refusal> take(const Message& message, const VoteRequest& request);
  Result<void, Refusal> take(const Message& message, const VoteReply& reply);
  Result<void, Refusal> take(const Message& message, AppendRequest& request);
  Result<void, Refusal> take(const Message& message, const AppendReply& reply);
  Result<void, Refusal> take(const Message& message, const Heartbeat& heartbeat);
  Result<void, Refusal> take(const Message& message, const HeartbeatReply& reply);
  Result<void, Refusal> take(const Message& message, InstallSnapshot& snapshot);
  Result<void, Refusal> take(const Message& message, TimeoutNow now);
  Result<void, Refusal> take(const Message& message, const Outcast& outcast);

  Self self_;
  Role role_;
  RoleChange told_role_;  // The role that ready() last reported.
};

}  // namespace godwit::raft
