// These statements about a process must hold at every moment:
//
// - It uses a level only with a marked store, and only if the programs of all members know it.
// - Its gossip about a node never goes back to an older version (P-20).
// - No two edge nodes have the same id (P-7).
// - Its fronts go on knowing a route for the topic `lasting`, from which nobody unsubscribes.
// - It refuses no work for a shard as down while it has a lease on sessions there.
// - In a spread cluster it retires only without replicas, keeps nothing of a dropped one, and never
//   starts with less progress than it has had. A new one gets no shard while its disk is full.
// - While a planned change is the only trouble, no shard lacks a leader for long, and no node of a
//   spread cluster becomes unready. A node that stops ends soon, and without votes.
#pragma once

#include "tests/sim/cluster/invariants/members.h"
#include "tests/sim/cluster/nodes/brokers.h"

namespace godwit::cluster_sim {

// Each function returns the violation; empty means none.
class ProcessInvariants {
 public:
  ProcessInvariants(Brokers& brokers, const MemberInvariants& members, const History& history)
      : brokers_(brokers),
        members_(members),
        history_(history),
        seen_(history.plan.places()),
        led_at_(history.plan.shards, kBegin) {}

  [[nodiscard]] std::string look_at_start(const Machine& machine);
  [[nodiscard]] std::string look(const Machine& machine);
  [[nodiscard]] std::string look_at_planned_exit(const Machine& machine) const;
  [[nodiscard]] std::string look_at_service(bool is_planned);

 private:
  struct Seen {
    std::map<NodeId, std::uint64_t> gossip;
    std::uint64_t version = 0;
    std::optional<ShardId> route_to = {};
    bool is_ready = false;
    bool is_new_and_full = false;
  };

  [[nodiscard]] std::string look_at_level(const Machine& machine);
  [[nodiscard]] std::string look_at_spread(const Machine& machine);

  Brokers& brokers_;
  const MemberInvariants& members_;
  const History& history_;
  std::vector<Seen> seen_;
  std::vector<Instant> led_at_;
  std::map<NodeId, records::LaneId> edges_;
  std::map<membership::DiskId, shard_server::StoredProgress> progress_;
};

// Returns the shards to which the fronts of a node send a publish.
[[nodiscard]] Bits routes_for(const Machine& machine, std::string_view topic);

}  // namespace godwit::cluster_sim
