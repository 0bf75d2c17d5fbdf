// These statements must hold at every moment of a spread cluster:
//
// - A version of the state has one content, and at least three nodes stay in it.
// - No replica is made twice under one id (P-13).
// - No node drops a replica on whose vote the group counts.
// - A state leaves a former voter out only when all its successors have applied the change.
// - A node that retires ends only without replicas.
// - A store never starts with less progress than its node has had.
// - Nothing is left of a dropped replica after its write, or after the next start.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/testkit/server_cluster.h"

namespace godwit::spread_sim {

// Each function that looks returns the violation; empty means none.
class Invariants {
 public:
  explicit Invariants(shard_server::ServerCluster& cluster) : cluster_(cluster) {}

  // Call it after each round, and before a node is killed.
  [[nodiscard]] std::string look();
  // Call it before the node writes a change of its record.
  [[nodiscard]] std::string look_at_drops(std::size_t place);
  [[nodiscard]] std::string look_at_start(std::size_t place);

  // Returns the newest state that any node has stored. Its version is 0 before the first.
  [[nodiscard]] const membership::State& newest() const { return states_.rbegin()->second; }
  // Returns how many replicas of shards were made so far.
  [[nodiscard]] std::size_t replicas_made() const { return replicas_made_; }

 private:
  using Replica = std::pair<raft::GroupId, raft::ReplicaId>;
  struct Committed {
    raft::LogIndex index;
    raft::Configuration configuration;
  };

  [[nodiscard]] const membership::Record& record_at(std::size_t place) const;
  [[nodiscard]] std::string look_at_replicas(std::size_t place);
  [[nodiscard]] std::string look_at_record(std::size_t place);
  [[nodiscard]] std::string look_at_step(const membership::State& former,
                                         const membership::State& next);
  [[nodiscard]] std::string look_at_remains(std::size_t place) const;

  shard_server::ServerCluster& cluster_;
  std::map<std::uint64_t, membership::State> states_{{0, membership::State()}};  // By version.
  std::array<std::uint64_t, shard_server::kAddresses> versions_{};  // As last seen at each place.
  std::map<raft::GroupId, Committed> groups_;
  std::set<Replica> made_;
  std::size_t replicas_made_ = 0;
  // This holds the voters of each configuration that a replica has applied.
  std::map<Replica, std::vector<std::vector<raft::Member>>> applied_;
  std::map<membership::DiskId, shard_server::StoredProgress> progress_;
};

}  // namespace godwit::spread_sim
