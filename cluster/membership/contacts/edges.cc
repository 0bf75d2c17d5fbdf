#include "cluster/membership/contacts/edges.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

namespace {

// A second attachment under an id ends the first one without waiting for its lease (P-7). No disk
// shows that the former process has ended, so each process gets an id of its own.
std::optional<Obstacle> add_edge(const Address& address, const Report& applicant,
                                 const State& state, const Shape& shape, State& next) {
  if (const Node* edge = next.find_edge(address)) {
    return edge->disk != applicant.disk ? std::optional(Obstacle::kStillRuns) : std::nullopt;
  }
  if (!applicant.is_edge || applicant.is_stopping) {
    return std::nullopt;
  }
  if (const auto obstacle = hindrance_of_edge(next, address, shape)) {
    return obstacle;
  }
  if (!applicant.knows(state.level()) && !planted(Mutant::kAdmitsOutdatedEdge)) {
    return Obstacle::kOutdated;
  }
  next.last_edge = std::max(kFirstEdgeNode, NodeId(next.last_edge.value() + 1));
  next.edges.push_back({next.last_edge, Place(), applicant.disk, address});
  if (const Node* former = planted(Mutant::kReusesEdgeId) ? state.find_edge(address) : nullptr) {
    next.edges.back().id = former->id;
    std::ranges::sort(next.edges, {}, &Node::id);
  }
  return std::nullopt;
}

}  // namespace

std::optional<State> change_edges(const State& state, const Peers& peers, const Shape& shape,
                                  std::optional<Wait>& wait) {
  const auto goes = [&](const Node& edge) {
    return peer_at(peers, edge.address).is_gone || state.find(edge.address) != nullptr;
  };
  const auto applies = [](const Peer& peer) {
    return peer.contact == Contact::kReports && peer.report.is_applicant();
  };
  if (std::ranges::none_of(state.edges, goes) &&
      std::ranges::none_of(peers, applies, &Peers::value_type::second)) {
    return std::nullopt;
  }
  State next = state;
  std::erase_if(next.edges, goes);
  for (const auto& [address, peer] : peers) {
    const auto obstacle =
        applies(peer) ? add_edge(address, peer.report, state, shape, next) : std::nullopt;
    if (obstacle && !wait) {
      wait = Wait{*obstacle, address};
    }
  }
  ++next.version;
  ++next.edge_changes;
  return next.edges != state.edges ? std::optional(std::move(next)) : std::nullopt;
}

std::optional<Obstacle> hindrance_of_edge(const State& state, const Address& address,
                                          const Shape& shape) {
  if (state.find(address) != nullptr || std::ranges::count(shape.seeds, address) > 0) {
    return Obstacle::kStorageAddress;
  }
  if (!state.has(Feature::kEdgeNodes)) {
    return Obstacle::kLowLevel;
  }
  if (state.find_edge(address) != nullptr) {
    return Obstacle::kStillRuns;
  }
  const bool is_full = state.edges.size() >= kEdgesMax || state.last_edge == NodeId(UINT32_MAX);
  return is_full ? std::optional(Obstacle::kEdgesFull) : std::nullopt;
}

}  // namespace godwit::membership
