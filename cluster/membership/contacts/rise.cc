#include "cluster/membership/contacts/rise.h"

#include <algorithm>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

std::optional<Wait> hindrance_of_rising(const State& state, const Peers& peers,
                                        std::uint32_t level) {
  for (const Node& node : planted(Mutant::kRisesDespiteEdge) ? state.nodes : state.members()) {
    const Peer& peer = peer_at(peers, node.address);
    if (const auto obstacle = obstacle_of(peer.contact)) {
      return Wait{*obstacle, node.address};
    }
    if (!peer.report.knows(level) && !planted(Mutant::kRisesDespiteOutdated)) {
      return Wait{Obstacle::kOutdated, node.address};
    }
    // Another process has the address, and says nothing about the member.
    if (!is_member(state, node, peer.report)) {
      return Wait{Obstacle::kSilent, node.address};
    }
  }
  return std::nullopt;
}

Promises promises_of(const State& state, const Peers& peers) {
  Promises promises{.lowest = kNewestLevel};
  for (const Node& node : state.nodes) {
    const Report* report = report_of(state, peers, node);
    const std::uint32_t level = report != nullptr ? report->promised_level : 0;
    promises = {std::min(promises.lowest, level), std::max(promises.highest, level)};
  }
  return promises;
}

}  // namespace godwit::membership
