#include "tests/member_sim/invariants.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::member_sim {

using shard_server::kNodes;
using shard_server::kShards;

const membership::State* Invariants::newest() const {
  const auto founded =
      std::ranges::find_if(members_, [](const auto& one) { return one.second.size() > 1; });
  return founded == members_.end() ? nullptr : &states_.at(founded->first).rbegin()->second;
}

std::string Invariants::look(shard_server::ServerCluster& cluster) {
  static const std::string kFilter = fmt::format("+/{}", kLastingFilter);
  std::string found;
  for (std::size_t place = 0; place < kNodes && found.empty(); ++place) {
    if (!cluster.runs(place)) {
      continue;
    }
    const membership::Membership& node = cluster.server(place).members().membership();
    if (const auto& state = node.record().state;
        state && std::exchange(seen_.at(place), state->version) != state->version) {
      found += look_at_record(node);
    }
    found += look_at_replicas(cluster.kit(place));
    for (std::uint16_t shard = 0; shard < kShards; ++shard) {
      const bool knows = cluster.knows_route(place, ShardId(shard), kFilter);
      if (std::exchange(knows_route_.at(place).at(shard), knows) && !knows) {
        found += "the fronts have lost a route";
      }
    }
  }
  for (std::size_t place = 0; place < kNodes && found.empty(); ++place) {
    found = cluster.runs(place) ? look_at_votes(cluster.server(place)) : "";
  }
  return found;
}

std::string Invariants::look_at_record(const membership::Membership& node) {
  const membership::State& state = *node.record().state;
  const membership::DiskId& disk = node.self().disk;
  const Founding founding{state.foundation.ballot, state.foundation.founder};
  if (std::ranges::count(state.nodes, membership::DiskId(), &membership::Node::disk) > 0) {
    return "a cluster was founded without one of its nodes";
  }
  if (states_[founding].try_emplace(state.version, state).first->second != state) {
    return fmt::format("there are two states of version {}", state.version);
  }
  if (foundations_.try_emplace(disk, founding).first->second != founding) {
    return "a disk has changed its foundation";
  }
  if (disks_.try_emplace({founding, node.record().node}, disk).first->second != disk) {
    return fmt::format("two disks have had the id {}", node.record().node.value());
  }
  members_[founding].insert(disk);
  const auto has_majority = [](const auto& one) { return one.second.size() > 1; };
  return std::ranges::count_if(members_, has_majority) > 1 ? "two clusters were founded" : "";
}

std::string Invariants::look_at_replicas(shard_server::NodeKit& kit) {
  const auto& state = kit.server().members().membership().record().state;
  if (!state) {
    return {};  // The replicas of a founder are counted when its state is written.
  }
  for (const replica::NewReplica& one : kit.take_created()) {
    const Founding founding{state->foundation.ballot, state->foundation.founder};
    const bool is_earlier = founding.first == 0 && one.replica.value() <= kNodes;
    if (!created_.insert({founding, {one.group, one.replica}}).second || is_earlier) {
      return fmt::format("a replica of group {} was created twice", one.group.value());
    }
  }
  for (std::uint32_t group = 0; group <= kShards; ++group) {
    const replica::Group* one = kit.server().shards().driver().find_group(raft::GroupId(group));
    if (one != nullptr && one->raft.log().durable() > raft::LogIndex()) {
      with_entries_.insert({one->id, one->replica});
    }
  }
  return {};
}

std::string Invariants::look_at_votes(shard_server::ShardServer& server) const {
  for (std::uint32_t group = 0; group <= kShards; ++group) {
    const replica::Group* one = server.shards().driver().find_group(raft::GroupId(group));
    const bool votes = one != nullptr && one->applied_configuration().is_voter(one->replica);
    if (server.is_ready() && !votes) {
      return fmt::format("a node is ready, and has no vote in group {}", group);
    }
    if (one == nullptr || one->raft.leader() == nullptr) {
      continue;
    }
    for (const raft::Member& voter : one->raft.configuration().voters()) {
      if (voter.replica.value() > kNodes && !with_entries_.contains({one->id, voter.replica})) {
        return fmt::format("an empty replica votes in group {}", group);
      }
    }
  }
  return {};
}

}  // namespace godwit::member_sim
