#include "cluster/membership/state.h"

#include <algorithm>

namespace godwit::membership {

bool State::is_in_ring(NodeId node) const { return std::ranges::find(ring, node) != ring.end(); }

const Node* State::find(NodeId node) const {
  const auto found = std::ranges::find(nodes, node, &Node::id);
  return found == nodes.end() ? nullptr : &*found;
}

const Node* State::find(std::string_view address) const {
  const auto found = std::ranges::find(nodes, address, &Node::address);
  return found == nodes.end() ? nullptr : &*found;
}

const Node* State::find_edge(NodeId node) const {
  const auto found = std::ranges::find(edges, node, &Node::id);
  return found == edges.end() ? nullptr : &*found;
}

const Node* State::find_edge(std::string_view address) const {
  const auto found = std::ranges::find(edges, address, &Node::address);
  return found == edges.end() ? nullptr : &*found;
}

const Node* State::find_member(NodeId node) const {
  return is_edge(node) ? find_edge(node) : find(node);
}

const Node* State::find_member(std::string_view address) const {
  const Node* node = find(address);
  return node != nullptr ? node : find_edge(address);
}

std::vector<Node> State::members() const {
  std::vector<Node> all = nodes;
  all.append_range(edges);
  return all;
}

bool State::is_former(NodeId node) const {
  return node != NodeId() && node <= (is_edge(node) ? last_edge : last_node) &&
         find_member(node) == nullptr;
}

raft::ReplicaId State::replica_on(raft::GroupId group, NodeId node) const {
  const raft::Configuration& target = placement.at(group.value());
  for (const auto* members : {&target.voters(), &target.learners()}) {
    if (const auto found = std::ranges::find(*members, node, &raft::Member::node);
        found != members->end()) {
      return found->replica;
    }
  }
  return {};
}

std::size_t State::votes_of(NodeId node) const {
  const auto has_vote = [&](const raft::Configuration& target) { return votes_on(target, node); };
  return static_cast<std::size_t>(std::ranges::count_if(placement, has_vote));
}

std::size_t State::replicas_of(NodeId node) const {
  const auto has_learner = [&](const raft::Configuration& target) {
    return std::ranges::count(target.learners(), node, &raft::Member::node) > 0;
  };
  return votes_of(node) + static_cast<std::size_t>(std::ranges::count_if(placement, has_learner));
}

bool votes_on(const raft::Configuration& target, NodeId node) {
  return std::ranges::count(target.voters(), node, &raft::Member::node) > 0;
}

raft::Configuration first_configuration(std::size_t founders) {
  raft::Configuration::Parts parts;
  for (std::uint64_t id = 1; id <= founders; ++id) {
    parts.voters.push_back({raft::ReplicaId(id), NodeId(id)});
  }
  return raft::Configuration::make(parts).value();
}

State first_state(const Foundation& foundation, std::span<const DiskId> disks, const Shape& shape) {
  State state{.foundation = foundation,
              .version = 1,
              .founders = static_cast<std::uint32_t>(disks.size()),
              .last_node = NodeId(disks.size()),
              .placement = std::vector(shape.groups, first_configuration(disks.size()))};
  for (std::size_t index = 0; index < disks.size(); ++index) {
    state.nodes.push_back(
        {NodeId(index + 1), place_at(index), disks[index], shape.seeds.at(index)});
  }
  return state;
}

State first_state(const Foundation& foundation, Place founder, const Shape& shape) {
  State state = first_state(foundation, std::span(&foundation.founder, 1), shape);
  state.nodes.front().place = founder;
  state.nodes.front().address = shape.seeds.at(index_of(founder));
  return state;
}

Place place_for(const Address& address, const State& state, const Shape& shape) {
  auto index =
      static_cast<std::size_t>(std::ranges::find(shape.seeds, address) - shape.seeds.begin());
  index = index < shape.seeds.size() ? index : kSeeds;
  while (std::ranges::count(state.nodes, place_at(index), &Node::place) > 0) {
    ++index;
  }
  return place_at(index);
}

}  // namespace godwit::membership
