// LeaderRules are the facts of this node that all its leaders decide by. They change while the
// process runs, and no follower needs them: the log carries the decisions.
#pragma once

#include <optional>

#include "broker/access/authentication/logins.h"
#include "broker/access/rules/policy.h"
#include "broker/shard_server/common/late_receivers.h"

namespace godwit::shard_server {

struct LeaderRules {
  const access::Logins* logins = nullptr;  // If it is null, every session's user can log in.
  std::optional<access::Policy> policy;    // If it is empty, only grants restrict a queue.
  bool may_lack_rules = false;             // Some stored rules may not have reached this node.
  bool has_room = true;                    // There is memory for another persistent session.
  // No entry gets a verdict (records::has_verdict) while a storage node runs 0.1.0.
  bool writes_verdicts = true;
  LateReceivers late_receivers{0};
};

}  // namespace godwit::shard_server
