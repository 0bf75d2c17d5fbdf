// The leader role: it appends, replicates and commits entries (paper, section 5.3).
//
// The object exists while its replica leads, and is used on the group's thread. Events update its
// state; `flush` sends the entries once a turn, so that all entries of a turn travel together.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/result.h"
#include "cluster/raft/roles/progress.h"
#include "cluster/raft/roles/rounds.h"
#include "cluster/raft/roles/transition.h"
#include "cluster/raft/state/self.h"
#include "cluster/raft/types/message.h"
#include "cluster/raft/types/refusal.h"

namespace godwit::raft {

class Leader {
 public:
  explicit Leader(Self& self);

  // --- events ----------------------------------------------------------------------------------

  [[nodiscard]] Transition tick(Self& self);
  Result<void, Refusal> append_reply(Self& self, ReplicaId from, const AppendReply& reply);
  Result<void, Refusal> heartbeat_reply(Self& self, ReplicaId from, const HeartbeatReply& reply);
  void fetched(Self& self, Fetched fetched);
  void withheld(Self& self, ReplicaId to, LogIndex first);
  void snapshot_sent(ReplicaId to, std::optional<LogPosition> sent);
  void unreachable(ReplicaId replica);
  void delayed(const Self& self) { delayed_at_ = self.now; }
  // Called when more of the leader's own log has become durable.
  void persisted(Self& self) { advance(self); }

  // --- requests --------------------------------------------------------------------------------

  // Appends entries of one kind in this term; returns the last one's position.
  LogPosition append(Self& self, EntryKind kind, std::span<const Payload> batch);
  [[nodiscard]] std::optional<ProposeError> refuses_proposals(const Self& self) const;
  [[nodiscard]] std::optional<ProposeError> refuses_change(const Self& self) const;
  [[nodiscard]] std::optional<ProposeError> read(const Self& self, ReadToken token);
  [[nodiscard]] std::optional<ProposeError> transfer(const Self& self, ReplicaId target);
  void tell_commit() { tells_commit_ = wants_flush_ = true; }

  // --- output ----------------------------------------------------------------------------------

  // Sends everything that is pending. Returns BecomeFollower if the leader is no longer a voter and
  // that change is committed.
  [[nodiscard]] Transition flush(Self& self);
  // Returns whether flush() has work to do.
  [[nodiscard]] bool wants_flush() const { return wants_flush_ || rounds_.wants_round(); }
  [[nodiscard]] std::vector<ReadToken> take_reads() { return rounds_.take_all_reads(); }

  [[nodiscard]] Instant deadline(const Self& self) const;
  [[nodiscard]] const Rounds& rounds() const { return rounds_; }
  [[nodiscard]] std::optional<Instant> lease_until(const Self& self) const;
  [[nodiscard]] const std::vector<Progress>& peers() const { return peers_; }

 private:
  struct Transfer {
    ReplicaId target;
    Instant deadline;
    bool asked = false;
  };

  [[nodiscard]] Progress* peer(ReplicaId replica);
  [[nodiscard]] bool committed_in_term(const Self& self) const;
  // Returns when the leader steps down unless a quorum answers first.
  [[nodiscard]] Instant quorum_deadline(const Self& self) const;
  // Makes the members of a new configuration peers, and drops all other peers.
  void follow_configuration(const Self& self);

  void begin_round(Self& self);
  void confirm_rounds(Self& self);
  // Commits the entries that a quorum has made durable, and answers reads that waited for a commit.
  void advance(Self& self);
  void answer_reads(Self& self);
  // The fields that every reply has.
  struct Answer {
    Round round;
    LogIndex claimed;  // The sender claims that its log matches the leader's up to here.
    LogIndex last;
    bool counts = true;
  };
  // Records a reply. Returns null if the sender has lost entries that it had acknowledged; the
  // caller then ignores the rest of the reply.
  Result<Progress*, Refusal> hear(Self& self, ReplicaId from, const Answer& answer);
  void take_match(Self& self, Progress& progress, LogIndex matched);
  void take_rejection(const Self& self, Progress& progress, const AppendRejection& rejection);
  void continue_transfer(Self& self);

  // Appends the final configuration once the joint configuration is committed.
  void leave_joint(Self& self);
  void send_entries(Self& self, Progress& progress);
  void send_append(Self& self, Progress& progress, LogPosition before, std::vector<Entry> entries);

  Rounds rounds_;
  std::vector<Progress> peers_;  // Without the leader itself; sorted by replica.
  LogIndex term_start_;          // Index of this term's no-op entry.
  Instant next_heartbeat_;
  Instant delayed_at_ = Instant::min();
  std::optional<Transfer> transfer_;
  bool lease_given_up_ = false;  // TimeoutNow was sent in this term.
  bool wants_flush_ = true;
  bool tells_commit_ = false;  // The next flush sends the commit index.
};

}  // namespace godwit::raft
