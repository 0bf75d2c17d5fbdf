// The candidate role: it asks whether it could win an election (pre-vote), then holds the election.
//
// The object exists while its replica is a candidate, and is used on the group's thread.
#pragma once

#include <vector>

#include "base/time.h"
#include "cluster/raft/roles/quorum.h"
#include "cluster/raft/roles/transition.h"
#include "cluster/raft/state/self.h"
#include "cluster/raft/types/message.h"

namespace godwit::raft {

struct CampaignKind {
  bool pre_vote = true;   // Thesis, section 9.6: ask first, raise the term later.
  bool transfer = false;  // Section 3.10: voters need not wait for the old leader to be silent.
};

class Candidate {
 public:
  // A pre-vote asks about the next term. In a real election, `self` has already entered that term
  // and voted for itself.
  Candidate(Self& self, CampaignKind kind);

  [[nodiscard]] bool pre_vote() const { return kind_.pre_vote; }
  [[nodiscard]] Instant deadline() const { return deadline_; }

  [[nodiscard]] Transition tick(const Self& self) const;
  [[nodiscard]] Transition reply(const Self& self, ReplicaId from, const VoteReply& reply);
  // Handles a finished write. The candidate's own vote counts once its hard state is durable.
  [[nodiscard]] Transition persisted(const Self& self);
  // Counts the votes so far and returns the resulting transition.
  [[nodiscard]] Transition count(const Self& self) const;

 private:
  struct Answer {
    ReplicaId from;
    Vote vote;
  };

  [[nodiscard]] Vote vote_of(ReplicaId replica) const;

  CampaignKind kind_;
  Instant deadline_;
  std::vector<Answer> answers_;
};

}  // namespace godwit::raft
