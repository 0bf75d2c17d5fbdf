#include "tests/sim/member/invariants.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::member_sim {

using shard_server::kNodes;
using shard_server::kShards;

namespace {

std::string look_at_level(shard_server::ServerCluster& cluster, std::size_t place) {
  const std::uint32_t level = cluster.server(place).shards().identity().level;
  if (level <= membership::kChangesLevel) {
    return {};
  }
  for (std::size_t other = 0; other < kNodes; ++other) {
    if (cluster.runs(other) && cluster.disk(other).known_level < level) {
      return "the level has risen beside an outdated member";
    }
  }
  return cluster.disk(place).level < level ? "a store lacks the mark of its level" : "";
}

}  // namespace

const membership::State* Invariants::newest() const {
  const auto founded =
      std::ranges::find_if(members_, [](const auto& one) { return one.second.size() > 1; });
  return founded == members_.end() ? nullptr : &states_.at(founded->first).rbegin()->second;
}

std::string Invariants::look(shard_server::ServerCluster& cluster) {
  static const std::string kFilter = fmt::format("+/{}", kLastingFilter);
  note_commits(cluster);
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
    found += look_at_level(cluster, place);
    found += look_at_replicas(cluster.kit(place));
    found += look_at_proposal(place, cluster.server(place));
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
  auto& states = states_[founding];
  if (states.try_emplace(state.version, state).first->second != state) {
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

// A lease on routes proves that a replica has caught up, and a report is valid for some time too.
void Invariants::note_commits(shard_server::ServerCluster& cluster) {
  constexpr auto kRounds = 2 * shard_server::kRoutesValidity / shard_server::ServerCluster::kRound;
  Commits commits = commits_.empty() ? Commits() : commits_.back();
  for (std::size_t place = 0; place < kNodes; ++place) {
    for (std::uint16_t shard = 0; shard < kShards && cluster.runs(place); ++shard) {
      commits.at(shard + 1U) = std::max(
          commits.at(shard + 1U), cluster.server(place).shards().core(ShardId(shard)).commit());
    }
  }
  commits_.push_back(commits);
  if (std::ssize(commits_) > kRounds) {
    commits_.pop_front();
  }
}

raft::LogIndex Invariants::durable(raft::GroupId group, raft::ReplicaId replica) const {
  const auto found = durable_.find({group, replica});
  return found == durable_.end() ? raft::LogIndex() : found->second;
}

// A change is judged when it is proposed. Faults can delay its commit for any time.
std::string Invariants::look_at_proposal(std::size_t place, shard_server::ShardServer& server) {
  const raft::Raft* meta = server.shards().driver().find(membership::kMetaGroup);
  if (meta == nullptr || meta->leader() == nullptr ||
      std::exchange(proposed_.at(place), meta->log().last()) == meta->log().last()) {
    return {};
  }
  const membership::Membership& node = server.members().membership();
  const std::optional<membership::State> next = node.decide().next;
  return next ? look_at_change(*node.record().state, *next) : "";
}

std::string Invariants::look_at_change(const membership::State& from,
                                       const membership::State& to) const {
  for (std::uint32_t group = 1; group <= kShards; ++group) {
    for (const raft::Member& stays : from.placement[group].voters()) {
      if (from.placement[group] != to.placement[group] &&
          to.placement[group].is_voter(stays.replica) &&
          durable(raft::GroupId(group), stays.replica) < commits_.front().at(group)) {
        return fmt::format("a replica of group {} is given up while another lags", group);
      }
    }
  }
  return {};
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
    if (one != nullptr) {
      raft::LogIndex& most = durable_[{one->id, one->replica}];
      most = std::max(most, one->raft.log().durable());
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
      if (voter.replica.value() > kNodes && durable(one->id, voter.replica) == raft::LogIndex()) {
        return fmt::format("an empty replica votes in group {}", group);
      }
    }
  }
  return {};
}

}  // namespace godwit::member_sim
