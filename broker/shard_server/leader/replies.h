// Replies holds the applied requests of a leader until their goal is reached, and then sends Done.
//
// Owned by a leadership, used on its thread. Pure.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "broker/shard_server/common/leases.h"
#include "broker/shard_server/leader/pending_request.h"
#include "broker/shard_server/replica/shard_replica.h"

namespace godwit::shard_server {

// `asker` is 0 for a front of this process that asks directly.
[[nodiscard]] Goal goal_of(const records::Command& command, NodeId asker,
                           std::uint16_t shard_count);

class Replies {
 public:
  Replies(NodeId self, const ShardReplica& replica, AttachedProcesses& processes,
          const GrantedLeases& granted_leases)
      : self_(self), replica_(replica), processes_(processes), granted_leases_(granted_leases) {}

  // Takes a request of the entry that was just applied.
  void add(PendingRequest request, Instant now, Answers& answers);
  // Answers the requests whose goal the last applied entry has reached.
  void answer_reached(Answers& answers);
  // Answers the requests that only wait for these messages, a commit before the outbox drops them.
  void answer_taken(const records::OutboxDone& taken, Answers& answers);
  // Answers each waiting SUBSCRIBE whose route every node knows by now (P-1).
  void answer_subscribed(Instant now, Answers& answers);
  // Returns true if a SUBSCRIBE of at least that age waits until this node knows its route.
  [[nodiscard]] bool waits_for(NodeId node, Instant now, Duration age_min = {}) const;
  [[nodiscard]] bool has_subscribed() const { return !subscribed_.empty(); }
  void abandon(Answers& answers) const;

 private:
  struct Subscribed {
    Instant since;
    raft::LogIndex routes;
    std::vector<shard::OutboxAdded> news;  // Outbox messages that tell the shards of its groups.
    PendingRequest request;
  };

  void answer(const PendingRequest& request, Answers& answers);
  void answer_opened(records::Attachment attachment, records::ConnectionNumber connection,
                     Answers& answers);
  void answer_when_known(PendingRequest request, Instant now, Answers& answers);
  [[nodiscard]] bool is_under_way(const Goal::Arrival& arrival) const;
  [[nodiscard]] bool is_heard(const PendingRequest& request);
  // Returns true if the goal of an applied command is not reached yet.
  [[nodiscard]] bool is_under_way(const Goal& goal) const;
  [[nodiscard]] bool all_know(raft::LogIndex routes, Instant now) const;
  [[nodiscard]] bool all_know(const Subscribed& one, Instant now) const;

  const NodeId self_;
  const ShardReplica& replica_;
  AttachedProcesses& processes_;
  const GrantedLeases& granted_leases_;
  std::map<records::Destination, records::LaneSequence> taken_;  // What other shards have reported.

  std::vector<PendingRequest> under_way_;              // These wait for a later entry.
  std::vector<Subscribed> subscribed_;                 // These wait for other nodes.
  std::multiset<records::SessionNumber> subscribing_;  // Sessions of the requests in `subscribed_`.
};

}  // namespace godwit::shard_server
