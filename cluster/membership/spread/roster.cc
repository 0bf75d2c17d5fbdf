#include "cluster/membership/spread/roster.h"

#include <algorithm>
#include <vector>

#include "cluster/membership/spread/goals.h"

namespace godwit::membership {

namespace {

// Returns the report of the node, also if that has yet to learn of its admission.
const Report* report_from_disk(const State& state, const Peers& peers, const Node& node) {
  const Peer& peer = peer_at(peers, node.address);
  const bool is_new = peer.contact == Contact::kReports && peer.report.is_applicant() &&
                      peer.report.disk == node.disk;
  return is_new ? &peer.report : report_of(state, peers, node);
}

// Reports of any version count, because few are current while replicas move.
bool is_heard(const State& state, const Peers& peers, const Node& node) {
  return std::ranges::any_of(state.nodes, [&](const Node& other) {
    const Report* report = report_of(state, peers, other);
    return report != nullptr && std::ranges::count(report->reached, node.id) > 0;
  });
}

std::vector<NodeId> roster_of(const State& state, const Peers& peers) {
  std::vector<NodeId> roster;
  std::vector<NodeId> lost;
  for (const Node& node : state.nodes) {
    const bool reports = report_from_disk(state, peers, node) != nullptr;
    if (node.is_retiring || (!reports && state.is_spread() && !state.is_in_ring(node.id))) {
      continue;
    }
    const bool is_lost =
        !reports && peer_at(peers, node.address).is_lost && !is_heard(state, peers, node);
    (is_lost ? lost : roster).push_back(node.id);
  }
  for (const NodeId node : lost) {
    if (roster.size() < state.copies) {
      roster.push_back(node);
    }
  }
  return roster;
}

}  // namespace

bool has_stale_ring(const State& state, const Peers& peers) {
  const auto has_other_zone = [&](const Node& node) {
    const Report* report = report_from_disk(state, peers, node);
    return report != nullptr && report->zone != node.zone;
  };
  const std::vector<NodeId> roster = roster_of(state, peers);
  return roster.size() != state.ring.size() ||
         !std::ranges::all_of(roster, [&](NodeId node) { return state.is_in_ring(node); }) ||
         std::ranges::any_of(state.nodes, has_other_zone);
}

void renew_ring(const Peers& peers, State& state) {
  for (Node& node : state.nodes) {
    if (const Report* report = report_from_disk(state, peers, node)) {
      node.zone = report->zone;
    }
  }
  set_goals(roster_of(state, peers), state);
}

}  // namespace godwit::membership
