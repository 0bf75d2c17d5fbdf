#include "broker/routing/group_spread.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "base/check.h"
#include "broker/routing/mix_hash.h"

namespace godwit::routing {

bool GroupSpread::set(NodeId node, std::uint32_t members, std::uint32_t full) {
  const bool had_members =
      std::erase_if(nodes_, [&](const Node& one) { return one.id == node; }) > 0;
  if (members > 0) {
    nodes_.insert(std::ranges::lower_bound(nodes_, node, {}, &Node::id),
                  {node, members, members - std::min(members, full)});
  }
  if (node == self_) {
    has_members_here_ = members > 0;
    is_ready_here_ = members > full;
  }
  list_candidates();
  return had_members != (members > 0);
}

// The turn stays with its node. If it began again, frequent changes would starve the last nodes.
void GroupSpread::list_candidates() {
  const NodeId in_turn = candidates_.empty() ? self_ : candidates_[turn_].id;
  candidates_.clear();
  std::ranges::copy_if(nodes_, std::back_inserter(candidates_),
                       [](const Node& one) { return one.with_room > 0; });
  if (candidates_.empty()) {
    candidates_ = nodes_;
  }
  winners_.clear();
  const auto next = std::ranges::lower_bound(candidates_, in_turn, {}, &Node::id);
  turn_ = next == candidates_.end() ? 0 : static_cast<std::size_t>(next - candidates_.begin());
  if (next == candidates_.end() || next->id != in_turn) {
    given_ = 0;
  }
}

NodeId GroupSpread::choose(std::optional<std::uint64_t> hash) {
  CHECK(!empty());
  if (!hash || candidates_.size() == 1) {
    return next_in_turn();
  }
  winners_.resize(kBuckets);
  std::uint16_t& winner = winners_[*hash % kBuckets];
  if (winner == 0) {
    winner = static_cast<std::uint16_t>(winner_of(*hash % kBuckets, std::nullopt) + 1);
  }
  return candidates_[winner - 1U].id;
}

std::optional<NodeId> GroupSpread::choose_other(std::optional<std::uint64_t> hash) {
  if (candidates_.size() == (is_ready_here_ ? 1U : 0U) || candidates_.front().with_room == 0) {
    return std::nullopt;
  }
  if (hash) {
    return candidates_[winner_of(*hash % kBuckets, self_)].id;
  }
  if (candidates_[turn_].id == self_) {
    end_turn();
  }
  return next_in_turn();
}

NodeId GroupSpread::next_in_turn() {
  const Node& node = candidates_[turn_];
  if (++given_ >= node.with_room) {
    end_turn();
  }
  return node.id;
}

void GroupSpread::end_turn() {
  turn_ = (turn_ + 1) % candidates_.size();
  given_ = 0;
}

// Weighted rendezvous hashing: a change at one node moves buckets only to or from that node. Full
// members count, so that a slow member does not move the buckets of its neighbours.
std::size_t GroupSpread::winner_of(std::size_t bucket, std::optional<NodeId> without) const {
  std::size_t winner = 0;
  double highest = 0;
  for (std::size_t place = 0; place < candidates_.size(); ++place) {
    const Node& node = candidates_[place];
    const std::uint64_t bits = mix_hash(bucket ^ mix_hash(node.id.value())) >> 32U;
    const double draw = (static_cast<double>(bits) + 0.5) * 0x1p-32;  // Above 0 and below 1.
    const double score = node.members / -std::log(draw);
    if (score > highest && node.id != without) {
      highest = score;
      winner = place;
    }
  }
  return winner;
}

}  // namespace godwit::routing
