#include "cluster/membership/report.h"

#include <algorithm>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

const Peer& peer_at(const Peers& peers, const Address& address) {
  static const Peer kSilent;
  const auto found = peers.find(address);
  return found == peers.end() ? kSilent : found->second;
}

bool is_member(const State& state, const Node& node, const Report& report) {
  return !report.is_applicant() && report.foundation == state.foundation &&
         report.node == node.id && node.may_have(report.disk);
}

bool is_admitted(const State& state, const Node& node, const Report& applicant) {
  // A founder begins with votes, so it needs a directory that is unused and pledged to this state.
  const bool may_be_founder =
      !applicant.has_remains && state.foundation.ballot > 0 &&
      (applicant.foundation == state.foundation || planted(Mutant::kIgnoresOwnPledge) ||
       planted(Mutant::kFoundsWithoutPledges));
  return node.disk == applicant.disk && !applicant.has_data &&
         is_edge(node.id) == applicant.is_edge &&
         (node.id.value() > state.founders || may_be_founder);
}

const Report* report_of(const State& state, const Peers& peers, const Node& node) {
  const Peer& peer = peer_at(peers, node.address);
  return peer.contact == Contact::kReports && is_member(state, node, peer.report) ? &peer.report
                                                                                  : nullptr;
}

const Report* current_report_of(const State& state, const Peers& peers, const Node& node) {
  const Report* report = report_of(state, peers, node);
  return report != nullptr && report->is_current(state) ? report : nullptr;
}

bool is_reached(const State& state, const Peers& peers, const Node& node) {
  return std::ranges::any_of(state.nodes, [&](const Node& other) {
    const Report* report = current_report_of(state, peers, other);
    return report != nullptr && std::ranges::count(report->reached, node.id) > 0;
  });
}

bool is_complete(const State& state, const Report& report) {
  for (std::size_t group = 0; group < report.replicas.size(); ++group) {
    const Condition condition = report.replicas[group];
    if (condition != Condition::kAbsent && !is_whole(condition) &&
        (!state.is_spread() || votes_on(state.placement.at(group), report.node))) {
      return false;
    }
  }
  return true;
}

}  // namespace godwit::membership
