// GroupNodes records the nodes on which members of each shared group are connected. It serves
// messages that are delivered at most once, which bypass the group's shard (P-11, P-21).
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "base/ids.h"

namespace godwit::front {

class GroupNodes {
 public:
  void add(std::uint64_t group, NodeId node) { all_[group].nodes.push_back(node); }
  void remove(std::uint64_t group, NodeId node) {
    const auto found = all_.find(group);
    if (found == all_.end()) {
      return;
    }
    std::erase(found->second.nodes, node);
    if (found->second.nodes.empty()) {
      all_.erase(found);
    }
  }

  // Returns the node for the next message: this node if it has a member, which saves a network hop,
  // and otherwise each node in turn. Returns 0 if no member is connected.
  [[nodiscard]] NodeId choose(std::uint64_t group, NodeId self) {
    const auto found = all_.find(group);
    if (found == all_.end()) {
      return {};
    }
    auto& [nodes, next] = found->second;
    return std::ranges::find(nodes, self) != nodes.end() ? self : nodes[next++ % nodes.size()];
  }

 private:
  struct Nodes {
    std::vector<NodeId> nodes;
    std::size_t next = 0;
  };
  std::unordered_map<std::uint64_t, Nodes> all_;  // The ids are keyed hashes.
};

}  // namespace godwit::front
