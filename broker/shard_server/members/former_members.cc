#include "broker/shard_server/members/former_members.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

std::uint32_t removals_in(const membership::State& state) {
  return static_cast<std::uint32_t>(state.last_node.value() - state.nodes.size());
}

}  // namespace

void FormerMembers::look(const membership::Record& stored, const membership::Peers& peers,
                         Instant now) {
  const membership::State& state = *stored.state;
  // An earlier process has heard members that may be dead by now. That says nothing of edge nodes.
  if (known_removals_ < stored.known_removals && stored.known_removals == removals_in(state) &&
      !planted(Mutant::kForgetsKnownRemovals)) {
    membership::State& known = rounds_.emplace_back().state;
    known.nodes = state.nodes;
    known.last_node = state.last_node;
  }
  known_removals_ = std::max(known_removals_, stored.known_removals);
  for (; !rounds_.empty() && now >= rounds_.front().ends; rounds_.pop_front()) {
    known_to_all_ = std::move(rounds_.front().state);
  }
  const membership::State& last = rounds_.empty() ? known_to_all_ : rounds_.back().state;
  if (state.version > last.version) {
    // The newest state cannot wait, because the members that report it now may die.
    if (rounds_.size() == kRoundsMax) {
      rounds_.pop_back();
    }
    rounds_.push_back({state, state.members()});
  }
  for (Round& round : rounds_) {
    std::erase_if(round.awaited, [&](const membership::Node& node) {
      const membership::Report* report = report_of(state, peers, node);
      return state.is_former(node.id) ||
             (report != nullptr && report->version >= round.state.version);
    });
    if (round.awaited.empty()) {
      round.ends = std::min(round.ends, now + delay_);
      known_removals_ = std::max(known_removals_, removals_in(round.state));
    }
  }
}

}  // namespace godwit::shard_server
