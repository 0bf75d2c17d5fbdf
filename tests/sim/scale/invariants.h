// These statements must hold after every round:
//
// - A version of a foundation's state has one content, and names at most five nodes.
// - Fewer than three nodes stay only if an operator has agreed to that.
// - No group counts on the vote of a node that a state has dropped.
//
// And these must hold when the cluster has come to rest:
//
// - Each group has three votes, or one if there are fewer than three nodes.
// - The votes of a group are in as many zones as possible.
// - Without zones, the numbers of votes of the nodes differ by at most one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/testkit/server_cluster.h"

namespace godwit::scale_sim {

// Each function returns the violation; empty means none.
class Invariants {
 public:
  [[nodiscard]] std::string look(shard_server::ServerCluster& cluster);
  // `places` has the nodes that should share the votes.
  [[nodiscard]] std::string look_at_rest(shard_server::ServerCluster& cluster,
                                         const std::vector<std::size_t>& places) const;
  void allow_fewer_than_three() { may_be_few_ = true; }

  // Returns the newest state that any node has stored, or null.
  [[nodiscard]] const membership::State* newest() const {
    return states_.empty() ? nullptr : &states_.rbegin()->second;
  }
  // Returns the number of groups in which the newest committed configuration counts on the node.
  [[nodiscard]] std::size_t votes_of(NodeId node) const;

 private:
  struct Committed {
    raft::LogIndex index;
    raft::Configuration configuration;
  };

  [[nodiscard]] std::string look_at_new(const membership::State& state);

  std::map<std::uint64_t, membership::State> states_;  // By version.
  std::array<Committed, shard_server::kShards + 1> groups_;
  bool may_be_few_ = false;
};

}  // namespace godwit::scale_sim
