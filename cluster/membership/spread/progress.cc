#include "cluster/membership/spread/progress.h"

#include <algorithm>
#include <map>

namespace godwit::membership {

namespace {

// A report from before the placement calls the group settled, but its new voter still follows.
bool awaits_change(const Report& voter, std::size_t group) {
  return voter.replicas.at(group) == Condition::kFollows ||
         std::ranges::count(voter.unsettled, raft::GroupId(static_cast<std::uint32_t>(group))) > 0;
}

}  // namespace

std::size_t failures_tolerated(const State& state, const Peers& peers) {
  std::map<NodeId, const Report*> reports;
  for (const Node& node : state.nodes) {
    reports[node.id] = report_of(state, peers, node);
  }
  std::size_t least = kNodesMax;
  for (std::size_t group = 0; group < state.placement.size(); ++group) {
    const std::vector<raft::Member>& voters = state.placement[group].voters();
    std::size_t running = 0;
    for (const raft::Member& voter : voters) {
      const Report* report = reports.at(voter.node);
      running +=
          report != nullptr && !report->is_stopping && is_whole(report->replicas.at(group)) ? 1 : 0;
      // Until a change is committed, the group may still have four voters.
      if (report != nullptr && awaits_change(*report, group)) {
        least = std::min<std::size_t>(least, 1);
      }
    }
    least = std::min(least, running - std::min(running, voters.size() / 2 + 1));
  }
  return least;
}

std::size_t replicas_to_move(const State& state, raft::GroupId group) {
  if (!state.is_spread()) {
    return 0;
  }
  const raft::Configuration& target = state.placement.at(group.value());
  std::size_t coming = 0;
  std::size_t going = target.voters().size() + target.learners().size();
  for (const NodeId node : state.goals.at(group.value())) {
    const bool votes = votes_on(target, node);
    coming += votes ? 0 : 1;
    going -= votes || state.replica_on(group, node) != raft::ReplicaId() ? 1 : 0;
  }
  return std::max(coming, going);
}

std::size_t replicas_to_move(const State& state) {
  std::size_t sum = 0;
  for (std::uint32_t group = 0; group < state.goals.size(); ++group) {
    sum += replicas_to_move(state, raft::GroupId(group));
  }
  return sum;
}

std::size_t replicas_to_move_from(const State& state, NodeId node) {
  std::size_t sum = 0;
  for (std::uint32_t group = 0; group < state.goals.size(); ++group) {
    const bool is_there = state.replica_on(raft::GroupId(group), node) != raft::ReplicaId();
    sum += is_there && std::ranges::count(state.goals[group], node) == 0 ? 1 : 0;
  }
  return sum;
}

}  // namespace godwit::membership
