// The GroupExchange puts the publishes of the fronts into their lanes. One that is for a shared
// group alone takes the way of that group (client/group_way.h), whose queries and hints pass here.
// The sending side needs neither a replica nor an outline of the group's shard.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <set>

#include "broker/shard_server/client/group_way.h"
#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/server/leases/lease_exchange.h"
#include "broker/shard_server/server/routes/group_hints.h"
#include "broker/shard_server/server/storage/shard_storage.h"

namespace godwit::shard_server {

class GroupExchange final : private GroupWay::Port {
 public:
  struct Needs {
    LocalShards& shards;
    PeerSessions& sessions;
    ShardStorage& storage;
    AnswerRouter& router;
    LeaseExchange& leases;
  };
  GroupExchange(const Needs& needs, MetricSheet& sheet);

  void take(Publish publish, Instant now);
  // Refuses the held publishes of clients that a front has lost (P-22).
  void give_up(const records::GivenUp& lost);
  // On a single node, a will or a retained message for these groups keeps its place among the
  // messages that go straight.
  void make_way(records::GroupList groups, Instant now);
  void hear(records::MemberHere member);
  void hear(NodeId from, records::PeerBatch& peer_batch);
  // Call this in each turn, before entries are proposed.
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] bool is_idle() const { return held_bytes_.read() == 0; }

 private:
  // GroupWay::Port.
  records::LaneSequence send(Publish publish, const records::GroupHint::Member* member,
                             std::string_view filter) override;
  [[nodiscard]] bool has_taken(ShardId shard, records::LaneSequence end) const override;
  [[nodiscard]] std::optional<NodeId> reached_leader(ShardId shard) const override;
  [[nodiscard]] bool is_clustered() const override { return needs_.shards.identity().is_clustered; }
  std::uint64_t ask(NodeId leader, records::GroupQuery query) override;

  void take_other(Publish publish);
  [[nodiscard]] records::QueueSequence end_of_queue(records::GroupId group,
                                                    const GroupWay& way) const;
  void append(Publish publish);
  void hear(records::GroupHint hint);
  // Calls `change` with the group's way, if it has one, and updates `active_` and `held_bytes_`.
  template <class Change>
  void update(records::GroupId group, Change change);

  Needs needs_;
  GroupHints hints_;
  std::map<records::GroupId, GroupWay> ways_;
  std::set<records::GroupId> active_;
  std::uint64_t queries_ = first_number(needs_.shards.identity().process);
  Instant now_;
  Instant next_sweep_;
  bool has_new_query_ = false;  // It is for a leader on this node.
  Metric& straight_;
  Metric& queued_;
  Metric& held_bytes_;
};

}  // namespace godwit::shard_server
