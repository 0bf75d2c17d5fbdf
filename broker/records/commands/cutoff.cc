#include "broker/records/commands/cutoff.h"

#include <algorithm>

namespace godwit::records {

namespace {

Cutoff higher_of(const Cutoff& one, const Cutoff& other) {
  return {one.node, one.shard, std::max(one.connections, other.connections),
          std::max(one.registered, other.registered), std::max(one.given_up, other.given_up)};
}

std::uint64_t sum_in(const Cutoff& cutoff) {
  return cutoff.connections.value() + cutoff.registered.value() + cutoff.given_up;
}

}  // namespace

bool CutoffTable::includes(const Cutoff& cutoff) const {
  const Cutoff known = find(cutoff.node, cutoff.shard);
  return higher_of(known, cutoff) == known;
}

bool CutoffTable::raise(const Cutoff& cutoff) {
  if (includes(cutoff)) {
    return false;
  }
  OfNode& node = nodes_[cutoff.node];
  Raised& its = node.shards[cutoff.shard];
  node.sum -= sum_in(its.cutoff);
  its = {higher_of(cutoff, its.cutoff), ++raises_};
  node.sum += sum_in(its.cutoff);
  node.raised_at = raises_;
  return true;
}

Cutoff CutoffTable::find(NodeId node, ShardId shard) const {
  if (const auto its = nodes_.find(node); its != nodes_.end()) {
    if (const auto found = its->second.shards.find(shard); found != its->second.shards.end()) {
      return found->second.cutoff;
    }
  }
  return {node, shard};
}

Cutoffs CutoffTable::of(NodeId node) const {
  Cutoffs all;
  if (const auto its = nodes_.find(node); its != nodes_.end()) {
    for (const auto& [shard, one] : its->second.shards) {
      all.push_back(one.cutoff);
    }
  }
  return all;
}

std::vector<NodeId> CutoffTable::nodes() const {
  std::vector<NodeId> all;
  all.reserve(nodes_.size());
  for (const auto& [node, its] : nodes_) {
    all.push_back(node);
  }
  return all;
}

std::uint64_t CutoffTable::sum_of(NodeId node) const {
  const auto its = nodes_.find(node);
  return its == nodes_.end() ? 0 : its->second.sum;
}

Cutoffs CutoffTable::take_news(std::uint64_t& cursor) const {
  Cutoffs news;
  if (cursor == raises_) {
    return news;
  }
  for (const auto& [node, its] : nodes_) {
    if (its.raised_at <= cursor) {
      continue;
    }
    for (const auto& [shard, one] : its.shards) {
      if (one.at > cursor) {
        news.push_back(one.cutoff);
      }
    }
  }
  cursor = raises_;
  return news;
}

}  // namespace godwit::records
