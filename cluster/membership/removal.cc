#include "cluster/membership/removal.h"

#include <algorithm>
#include <array>
#include <utility>

#include "cluster/membership/mutant.h"
#include "cluster/membership/spread/copies.h"
#include "cluster/membership/voters/votes.h"

namespace godwit::membership {

namespace {

using Reason = RemovalRefusal::Reason;

struct RefusalText {
  std::string_view name;
  std::string_view after_address;
};

constexpr std::array<RefusalText, RemovalRefusal::kReasons> kRefusalTexts{{
    {"no_member", " is no member of this cluster. `godwit cluster status` lists the members."},
    {"busy", " is being removed. Nodes are removed one at a time; try again when it is gone."},
    {"last_node", " is the only node of this cluster."},
    {"too_few",
     " is needed: with fewer than three nodes only one votes, and its failure stops the cluster. "
     "Add a node first, or say --to-one."},
    {"last_seed",
     " is the last node of cluster.members, which new nodes ask. Add another node of that list "
     "first."},
    {"down", " would have to take votes, and is down or stops. Start it, or remove it first."},
    {"incomplete", " would have to take votes, and still copies replicas. Wait until it is ready."},
    {"lacks_space", " would have to take votes, and its disk is nearly full. Make room there."},
    {"three_copies",
     " is needed: this cluster keeps three copies of each shard, so three nodes have to stay. Add "
     "a node first. To go on with one node, restore a backup into it."},
    {"five_copies",
     " is needed: this cluster keeps five copies of each shard, so five nodes have to stay. Add a "
     "node first, or run `godwit cluster copies 3`."},
    {"zones",
     " is needed: without it one zone would have three of the five copies. Add a node to its zone "
     "first, or run `godwit cluster copies 3`."},
}};

Reason reason_for(Standing standing) {
  if (standing == Standing::kIncomplete) {
    return Reason::kIncomplete;
  }
  return standing == Standing::kLacksSpace ? Reason::kLacksSpace : Reason::kDown;
}

// Names a node that is in the way if the others cannot have all votes.
std::optional<RemovalRefusal> judge_others(const Node& node, const State& state,
                                           const Peers& peers) {
  std::size_t fit = 0;
  std::optional<RemovalRefusal> refusal;
  for (const Node& other : state.nodes) {
    if (other.is_retiring) {
      continue;
    }
    const Standing standing = standing_of(state, peers, other);
    if (other.id != node.id && standing == Standing::kFit) {
      ++fit;
    } else if (other.id != node.id) {
      refusal = {reason_for(standing), other.address};
    }
  }
  return fit >= state.copies ? std::nullopt : refusal;
}

// Returns whether a majority of each group's voters report the voters of the placement.
bool are_groups_settled(const State& state, const Peers& peers) {
  for (std::uint32_t number = 0; number < state.placement.size(); ++number) {
    const std::vector<raft::Member>& voters = state.placement[number].voters();
    const auto settled = std::ranges::count_if(voters, [&](const raft::Member& voter) {
      const Report* report = current_report_of(state, peers, *state.find(voter.node));
      return report != nullptr && report->replicas.at(number) == Condition::kVotes &&
             std::ranges::count(report->unsettled, raft::GroupId(number)) == 0;
    });
    if (2 * settled <= std::ssize(voters)) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::optional<RemovalRefusal> judge(const Removal& removal, const State& state,
                                    const Peers& peers) {
  const Node* node = state.find(removal.node);
  if (node == nullptr) {
    return RemovalRefusal{Reason::kNoMember};
  }
  if (node->is_retiring) {
    return std::nullopt;
  }
  if (const auto other = std::ranges::find_if(state.nodes, &Node::is_retiring);
      other != state.nodes.end() && !state.is_spread()) {
    return RemovalRefusal{Reason::kBusy, other->address};
  }
  if (state.is_spread() &&
      std::cmp_less_equal(std::ranges::count(state.nodes, false, &Node::is_retiring),
                          state.copies)) {
    return RemovalRefusal{state.copies == kVoters ? Reason::kThreeCopies : Reason::kFiveCopies,
                          node->address};
  }
  if (state.copies == kMostVoters && !hindrance_of_five(state, peers) &&
      hindrance_of_five(state, peers, node->id) == CopiesRefusal::kZones) {
    return RemovalRefusal{Reason::kZones, node->address};
  }
  if (state.nodes.size() == 1) {
    return RemovalRefusal{Reason::kLastNode, node->address};
  }
  if (state.nodes.size() <= kVoters && !removal.to_one && !planted(Mutant::kRemovesBelowThree)) {
    return RemovalRefusal{Reason::kTooFew, node->address};
  }
  const auto is_other_seed = [&](const Node& other) {
    return other.id != node->id && !other.is_retiring && index_of(other.place) < kSeeds;
  };
  if (std::ranges::none_of(state.nodes, is_other_seed)) {
    return RemovalRefusal{Reason::kLastSeed, node->address};
  }
  return judge_others(*node, state, peers);
}

// The node's own report is not enough: a log may count on its vote in an entry that it has not got.
bool may_stop_for_good(const State& state, const Peers& peers, const Node& node) {
  if (state.is_spread()) {
    return node.is_retiring &&
           (state.replicas_of(node.id) == 0 || planted(Mutant::kStopsWithReplicas));
  }
  if (!node.is_retiring || state.votes_of(node.id) > 0) {
    return false;
  }
  return (peer_at(peers, node.address).report.unsettled.empty() &&
          are_groups_settled(state, peers)) ||
         planted(Mutant::kStopsBeforeSettled);
}

// A node that still runs has clients, which it has to hand over first.
bool may_drop(const State& state, const Peers& peers, const Node& node) {
  if (!node.is_retiring ||
      (state.is_spread() ? state.replicas_of(node.id) : state.votes_of(node.id)) > 0) {
    return false;
  }
  if (planted(Mutant::kDropsBeforeSettled)) {
    return true;
  }
  // A node that has not stored its admission reports as an applicant, and would be admitted again.
  const Peer& peer = peer_at(peers, node.address);
  const bool is_arriving = peer.contact == Contact::kReports && peer.report.is_applicant() &&
                           peer.report.knows(state.level()) &&
                           is_admitted(state, node, peer.report);
  return !is_arriving && report_of(state, peers, node) == nullptr &&
         !is_reached(state, peers, node) && (state.is_spread() || are_groups_settled(state, peers));
}

std::string_view name_of(Reason reason) {
  return kRefusalTexts.at(static_cast<std::size_t>(reason)).name;
}

std::string describe(const RemovalRefusal& refusal) {
  return refusal.address +
         std::string(kRefusalTexts.at(static_cast<std::size_t>(refusal.reason)).after_address);
}

}  // namespace godwit::membership
