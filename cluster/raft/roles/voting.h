// These functions handle vote requests, in every role (paper, sections 5.2 and 5.4.1).
#pragma once

#include "cluster/raft/state/self.h"
#include "cluster/raft/types/message.h"

namespace godwit::raft {

// Returns true if this replica leads or has recently heard from a leader, unless the request is for
// a transfer. The request and its term are then ignored, so that a replica that was cut off cannot
// depose a working leader (thesis, section 4.2.3).
[[nodiscard]] bool disregards(const Self& self, const VoteRequest& request, bool is_leader);

// Replies to the request. The message's term is at least ours, and equal to ours unless it is a
// pre-vote. Returns whether a real vote was granted.
bool answer_vote(Self& self, const Message& message, const VoteRequest& request);

}  // namespace godwit::raft
