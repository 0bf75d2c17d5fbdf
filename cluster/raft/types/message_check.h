// The checks of a message that need no state of the replica other than its identity.
#pragma once

#include "base/result.h"
#include "cluster/raft/types/message.h"
#include "cluster/raft/types/options.h"
#include "cluster/raft/types/refusal.h"

namespace godwit::raft {

// Checks whether `message` could come from a correct peer of `replica` in `group`. Fields whose
// validity depends on the log or the role are checked where they are used.
[[nodiscard]] Result<void, Refusal> check_message(const Message& message, GroupId group,
                                                  ReplicaId replica, const Options& options);

}  // namespace godwit::raft
