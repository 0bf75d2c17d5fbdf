// Checks that a node's gossip about other nodes never goes back to an older version (P-20).
#pragma once

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "broker/shard_server/peers/gossip.h"
#include "tests/testkit/server_network.h"

namespace godwit::cluster_sim {

class GossipWatch {
 public:
  // Forgets the node's versions, because a new process knows none.
  void started(std::size_t place) { versions_.at(place).clear(); }
  // Returns the violation; empty means none.
  [[nodiscard]] std::string look(std::size_t place, const shard_server::Gossip& gossip) {
    for (const auto& [node, member] : gossip.members()) {
      std::uint64_t& last = versions_.at(place)[node];
      if (member.status.version < last) {
        return fmt::format("node {} knew version {} of node {}, and now {}", place, last,
                           node.value(), member.status.version);
      }
      last = member.status.version;
    }
    return {};
  }

 private:
  std::array<std::map<NodeId, std::uint64_t>, shard_server::kAddresses> versions_;
};

}  // namespace godwit::cluster_sim
