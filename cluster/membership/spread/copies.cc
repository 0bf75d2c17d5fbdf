#include "cluster/membership/spread/copies.h"

#include <algorithm>

#include "cluster/membership/spread/ring.h"
#include "cluster/membership/voters/votes.h"

namespace godwit::membership {

std::optional<CopiesRefusal> hindrance_of_five(const State& state, const Peers& peers,
                                               NodeId without) {
  State fit;
  for (const Node& node : state.nodes) {
    if (node.id != without && standing_of(state, peers, node) == Standing::kFit) {
      fit.nodes.push_back({.id = node.id, .zone = report_of(state, peers, node)->zone});
      fit.ring.push_back(node.id);
    }
  }
  if (fit.ring.size() < kMostVoters) {
    return CopiesRefusal::kTooFew;
  }
  return Ring(fit, fit.ring).neighbourhoods(kMostVoters).empty()
             ? std::optional(CopiesRefusal::kZones)
             : std::nullopt;
}

// An older report may carry a request that a later one has overruled.
std::optional<std::size_t> due_copies(const State& state, const Peers& peers) {
  const std::size_t other = state.copies == kVoters ? kMostVoters : kVoters;
  const auto asks = [&](const Node& node) {
    const Report* report = current_report_of(state, peers, node);
    return report != nullptr && report->wanted_copies == other;
  };
  const bool is_due =
      (std::ranges::any_of(state.nodes, asks) || std::ranges::any_of(state.edges, asks)) &&
      state.has(Feature::kFiveCopies) && (other == kVoters || !hindrance_of_five(state, peers));
  return is_due ? std::optional(other) : std::nullopt;
}

std::string_view describe(CopiesRefusal refusal) {
  return refusal == CopiesRefusal::kTooFew
             ? "Five copies need five storage nodes that are ready and have disk space. Add or "
               "start nodes first."
             : "With these zones, one zone would have three of the five copies, and its loss would "
               "stop the cluster. Add a node to another zone first.";
}

}  // namespace godwit::membership
