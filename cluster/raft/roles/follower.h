// The follower role: it accepts the leader's messages, and starts an election if they stop.
//
// The object exists while its replica is a follower, and is used on the group's thread.
#pragma once

#include "base/time.h"
#include "cluster/raft/roles/transition.h"
#include "cluster/raft/state/self.h"
#include "cluster/raft/types/message.h"

namespace godwit::raft {

// Returns whether `request` contradicts a committed entry. No correct leader of this or a later
// term sends such a request, because every later leader has all committed entries (leader
// completeness; paper, section 5.4.3).
[[nodiscard]] bool contradicts_committed(const Log& log, const AppendRequest& request);

class Follower {
 public:
  Follower(Self& self, ReplicaId leader);

  [[nodiscard]] ReplicaId leader() const { return leader_; }
  [[nodiscard]] Instant deadline() const { return deadline_; }

  [[nodiscard]] Transition tick(Self& self);

  // `request` must not contradict a committed entry (contradicts_committed).
  void append(Self& self, AppendRequest request);
  void heartbeat(Self& self, const Heartbeat& heartbeat);
  void install(Self& self, InstallSnapshot snapshot);
  // Handles the leader's request to start an election.
  [[nodiscard]] Transition timeout_now(const Self& self, ReplicaId from) const;
  void outcast(Self& self, ReplicaId from, const Outcast& outcast) const;

  // Records a message from the leader `from`. Returns false if this term has another leader.
  [[nodiscard]] bool hear(Self& self, ReplicaId from);
  void delayed(Self& self, ReplicaId replica);
  void unreachable(ReplicaId replica) { has_lost_leader_ = has_lost_leader_ || replica == leader_; }
  void lost(Self& self, ReplicaId replica);
  // Starts an election at the next tick, because there is no leader to wait for.
  void stand_at_once(const Self& self) { deadline_ = self.now; }
  // Restarts the election timeout, for example to give a candidate time after voting for it.
  void wait_again(Self& self) {
    deadline_ = self.now + (self.hurries() ? self.options.shortest_timeout() + place_in_line(self)
                                           : self.draw_election_timeout());
  }

 private:
  // Returns how long this voter lets the others go first, if they hurry.
  [[nodiscard]] Duration place_in_line(const Self& self) const;
  // Adopts the leader's commit index, as far as this log is known to match the leader's.
  void learn_commit(Self& self, LogIndex commit) const;
  void reject(Self& self, const AppendRequest& request) const;
  // Appends the new entries. The previous entry matches, and no committed entry is contradicted.
  void take_entries(Self& self, std::vector<Entry> entries);

  ReplicaId leader_;
  Instant deadline_;
  // True if the leader was unreachable since its last message. Its node may have restarted and lead
  // no more, so its delay notes are ignored.
  bool has_lost_leader_ = false;
  LogIndex matched_;  // This log matches the current leader's up to here, durable or not.
};

}  // namespace godwit::raft
