// Keeps messages out of the queues of sessions that may not see them, where they would push out
// other messages. The state machine does not know the access rules. So the leader of a shard checks
// the rules of its own node and the grants of the sessions, and writes the denials into the entry
// that carries the messages.
//
// The guard has no cost per message while all subscriptions of the shard are fully allowed.
//
// Owned by a leadership, used on its thread. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/access/rules/policy.h"
#include "broker/shard/shard.h"

namespace godwit::shard_server {

class QueueGuard {
 public:
  void set_policy(const access::Policy& policy);
  // Tracks the sessions and subscriptions that an applied entry has changed.
  void follow(const shard::Effects& effects, shard::Sessions& sessions);
  // Adds the denials to an entry that is about to be proposed. If the node may lack rules, only a
  // `deny` in a grant counts, because a missing rule may allow what the grant does not list.
  void judge(records::Entry& entry, shard::Shard& shard, bool may_lack_rules);

 private:
  struct Verdicts {
    std::map<std::string, std::vector<records::SessionNumber>, std::less<>> denied;  // By topic.
    std::size_t bytes = 0;
    bool may_lack_rules = false;
  };

  void look_at_all(shard::Sessions& sessions);
  void look_at_filters(const shard::DurableSession& session, const shard::Sessions& sessions);
  void look_at(const shard::DurableSession& session, std::string_view filter,
               access::FilterBudget& budget);
  // `slice` is null unless the messages go only to the sessions of a slice.
  void judge_messages(std::string_view messages, const records::PublishSlice* slice,
                      shard::Sessions& sessions, Verdicts& verdicts) const;

  access::Policy policy_ = *access::Policy::allow_all();
  // These sessions have, or had, a subscription with topics that they may not see.
  std::unordered_map<records::SessionNumber, access::Principal> restricted_;
  bool knows_restricted_ = false;
};

}  // namespace godwit::shard_server
