#include "broker/shard_server/members/former_members.h"

#include <algorithm>
#include <utility>

namespace godwit::shard_server {

void FormerMembers::look(const membership::State& state, const membership::Peers& peers,
                         Instant now) {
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
    }
  }
}

}  // namespace godwit::shard_server
