#include "cluster/membership/state.h"

#include <algorithm>

namespace godwit::membership {

const Node* State::find(NodeId node) const {
  const auto found = std::ranges::find(nodes, node, &Node::id);
  return found == nodes.end() ? nullptr : &*found;
}

raft::ReplicaId State::replica_on(raft::GroupId group, NodeId node) const {
  const std::vector<raft::Member>& voters = placement.at(group.value()).voters();
  const auto found = std::ranges::find(voters, node, &raft::Member::node);
  return found == voters.end() ? raft::ReplicaId() : found->replica;
}

raft::Configuration first_configuration(std::size_t founders) {
  raft::Configuration::Parts parts;
  for (std::uint64_t id = 1; id <= founders; ++id) {
    parts.voters.push_back({raft::ReplicaId(id), NodeId(id)});
  }
  return raft::Configuration::make(parts).value();
}

State first_state(const Foundation& foundation, std::span<const DiskId> disks, std::size_t groups) {
  State state{.foundation = foundation,
              .version = 1,
              .founders = static_cast<std::uint32_t>(disks.size()),
              .last_node = NodeId(disks.size()),
              .placement = std::vector(groups, first_configuration(disks.size()))};
  for (std::size_t index = 0; index < disks.size(); ++index) {
    state.nodes.push_back({NodeId(index + 1), place_at(index), disks[index]});
  }
  return state;
}

}  // namespace godwit::membership
