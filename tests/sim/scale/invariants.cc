#include "tests/sim/scale/invariants.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace godwit::scale_sim {

std::size_t Invariants::votes_of(NodeId node) const {
  return static_cast<std::size_t>(std::ranges::count_if(groups_, [&](const Committed& group) {
    const raft::Configuration& its = group.configuration;
    return std::ranges::any_of(its.members(), [&](const raft::Member& member) {
      return member.node == node && its.is_voter(member.replica);
    });
  }));
}

std::string Invariants::look(shard_server::ServerCluster& cluster) {
  std::vector<const membership::State*> stored;
  for (std::size_t place = 0; place < shard_server::kPlacesMax; ++place) {
    if (!cluster.runs(place) || !cluster.server(place).members().takes_part()) {
      continue;
    }
    stored.push_back(&*cluster.server(place).members().membership().record().state);
    for (std::uint32_t group = 0; group < groups_.size(); ++group) {
      const replica::Group* one =
          cluster.server(place).shards().driver().find_group(raft::GroupId(group));
      if (one != nullptr && one->applied() > groups_.at(group).index) {
        groups_.at(group) = {one->applied(), one->applied_configuration()};
      }
    }
  }
  std::string found;
  for (const membership::State* state : stored) {
    if (const auto known = states_.find(state->version); known == states_.end()) {
      found += look_at_new(*state);
    } else if (known->second != *state) {
      found += fmt::format("there are two states of version {}", state->version);
    }
  }
  return found;
}

std::string Invariants::look_at_new(const membership::State& state) {
  const auto added = states_.emplace(state.version, state).first;
  if (state.nodes.size() > membership::kEverywhereNodesMax) {
    return "the cluster has a sixth node";
  }
  if (!may_be_few_ && std::ranges::count(state.nodes, false, &membership::Node::is_retiring) < 3) {
    return "fewer than three nodes stay, and nobody has agreed to that";
  }
  if (added == states_.begin()) {
    return {};
  }
  for (const membership::Node& node : std::prev(added)->second.nodes) {
    if (state.find(node.address) == nullptr && votes_of(node.id) > 0) {
      return fmt::format("node {} is dropped while it votes", node.id.value());
    }
  }
  return {};
}

std::string Invariants::look_at_rest(shard_server::ServerCluster& cluster,
                                     const std::vector<std::size_t>& places) const {
  std::map<NodeId, std::string> zones;
  std::set<std::string> all_zones;
  std::vector<std::size_t> votes;
  for (const std::size_t place : places) {
    const NodeId node = cluster.server(place).shards().identity().node;
    const std::string& zone = cluster.disk(place).zone;
    all_zones.insert(zones[node] = zone.empty() ? std::to_string(place) : zone);
    votes.push_back(votes_of(node));
  }
  const std::size_t wanted = places.size() < membership::kVoters ? 1 : membership::kVoters;
  for (const Committed& group : groups_) {
    std::set<std::string> its_zones;
    for (const raft::Member& voter : group.configuration.voters()) {
      if (!zones.contains(voter.node)) {
        return fmt::format("node {} is away and has a vote", voter.node.value());
      }
      its_zones.insert(zones.at(voter.node));
    }
    if (group.configuration.voters().size() != wanted ||
        its_zones.size() != std::min(wanted, all_zones.size())) {
      return fmt::format("a group has {} votes in {} zones", group.configuration.voters().size(),
                         its_zones.size());
    }
  }
  const bool is_even = std::ranges::max(votes) - std::ranges::min(votes) <= 1;
  return is_even || wanted == 1 || all_zones.size() < places.size()
             ? ""
             : fmt::format("the nodes have {} votes", fmt::join(votes, ", "));
}

}  // namespace godwit::scale_sim
