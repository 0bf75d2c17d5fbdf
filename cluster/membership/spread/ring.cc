#include "cluster/membership/spread/ring.h"

#include <algorithm>
#include <array>
#include <bit>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

namespace godwit::membership {

namespace {

// Returns the ring with the node where it clashes least. A node that still has replicas prefers the
// neighbours with which it shares them, and any other the end.
Ring with_newcomer(const State& state, std::vector<NodeId> order, NodeId node) {
  const std::size_t last = order.size();
  order.push_back(node);
  const Ring ring(state, std::move(order));
  std::vector<Seats> shared;
  for (const raft::Configuration& target : state.placement) {
    if (votes_on(target, node)) {
      shared.push_back(ring.seats_of(target.voters()));
    }
  }
  const auto rank = [&](std::size_t position) {
    const Seats beside = seat_at(position - 1) | seat_at(position % last);
    int affinity = 0;
    for (const Seats seats : shared) {
      affinity += std::popcount(seats & beside);
    }
    return std::pair(ring.with_move(last, position).clashes(), -affinity);
  };
  std::size_t best = last;
  for (std::size_t position = last; position > 0; --position) {
    best = rank(position) < rank(best) ? position : best;
  }
  return ring.with_move(last, best);
}

// Returns the ring after the move of one node that lessens the clashes most, if any does.
std::optional<Ring> with_fewer_clashes(const Ring& ring) {
  std::optional<Ring> best;
  int least = ring.clashes();
  for (std::size_t from = ring.size(); from-- > 0;) {
    for (std::size_t to = 0; to < ring.size(); ++to) {
      Ring moved = ring.with_move(from, to);
      if (const int clashes = moved.clashes(); clashes < least) {
        least = clashes;
        best = std::move(moved);
      }
    }
  }
  return best;
}

}  // namespace

Ring::Ring(const State& state, std::vector<NodeId> order)
    : order_(std::move(order)), copies_(state.copies) {
  std::vector<std::string_view> names;
  for (const NodeId node : order_) {
    const std::string_view zone = state.find(node)->zone;
    const auto known = zone.empty() ? names.end() : std::ranges::find(names, zone);
    zones_.push_back(static_cast<std::size_t>(known - names.begin()));
    if (known == names.end()) {
      names.push_back(zone);
      ++zone_count_;
    }
  }
}

Seats Ring::seats_of(const std::vector<raft::Member>& members) const {
  Seats seats = 0;
  for (const raft::Member& member : members) {
    if (const auto found = std::ranges::find(order_, member.node); found != order_.end()) {
      seats |= seat_at(static_cast<std::size_t>(found - order_.begin()));
    }
  }
  return seats;
}

std::vector<NodeId> Ring::nodes_at(Seats seats) const {
  std::vector<NodeId> nodes;
  for (; seats != 0; seats &= seats - 1) {
    nodes.push_back(order_.at(static_cast<std::size_t>(std::countr_zero(seats))));
  }
  return nodes;
}

// Returns 0 if the zones allow no set of this size.
Seats Ring::walk(std::size_t start, std::size_t stride, std::size_t count,
                 std::size_t in_zone_max) const {
  std::array<std::size_t, kNodesMax> in_zone{};
  Seats seats = 0;
  for (std::size_t step = 0; step < size() && count > 0; ++step) {
    const std::size_t position = (start + step * stride) % size();
    if (++in_zone.at(zones_[position]) <= in_zone_max) {
      seats |= seat_at(position);
      --count;
    }
  }
  return count == 0 ? seats : 0;
}

std::vector<Seats> Ring::neighbourhoods(std::size_t count) const {
  constexpr std::size_t kZonesForMajority = 3;
  return sets_of(count, zone_count_ >= kZonesForMajority ? count / 2 : count + 1 - zone_count_);
}

std::vector<Seats> Ring::sets_for_shards() const {
  const std::vector<Seats> sets = neighbourhoods(copies_);
  return sets.empty() ? sets_of(copies_, copies_ / 2 + 1) : sets;
}

std::vector<Seats> Ring::sets_of(std::size_t count, std::size_t in_zone_max) const {
  std::vector<Seats> sets;
  for (const std::size_t stride : {std::size_t{1}, size() - 1}) {
    for (std::size_t start = 0; start < size(); ++start) {
      const Seats seats = walk(start, stride, count, in_zone_max);
      if (seats != 0 && std::ranges::count(sets, seats) == 0) {
        sets.push_back(seats);
      }
    }
  }
  return sets;
}

int Ring::excess_partners(const std::vector<Seats>& sets) const {
  int excess = 0;
  for (std::size_t position = 0; position < size(); ++position) {
    Seats together = 0;
    for (const Seats seats : sets) {
      together |= (seats & seat_at(position)) != 0 ? seats : 0;
    }
    excess += std::max(0, std::popcount(together) - 1 - partners_max(copies_));
  }
  return excess;
}

// Direct neighbours weigh more than two clashes at a distance, so that two zones alternate too.
int Ring::clashes() const {
  int sum = 0;
  const std::size_t count = size();
  for (std::size_t position = 0; position < count; ++position) {
    sum += zones_[position] == zones_[(position + 1) % count] ? 3 : 0;
    sum += zones_[position] == zones_[(position + 2) % count] ? 1 : 0;
  }
  return sum;
}

Ring Ring::with_move(std::size_t from, std::size_t to) const {
  Ring moved = *this;
  const auto shift = [&](auto& values) {
    const auto value = values[from];
    values.erase(values.begin() + static_cast<std::ptrdiff_t>(from));
    values.insert(values.begin() + static_cast<std::ptrdiff_t>(to), value);
  };
  shift(moved.order_);
  shift(moved.zones_);
  return moved;
}

std::vector<NodeId> arrange_ring(const State& state, std::vector<NodeId> nodes) {
  std::vector<NodeId> order;
  for (const NodeId node : state.ring) {
    if (std::erase(nodes, node) > 0) {
      order.push_back(node);
    }
  }
  // The zones take turns, so that each newcomer can close the gap that the one before has left.
  const auto size_of_zone = [&](NodeId node) {
    const std::string_view zone = state.find(node)->zone;
    return std::ranges::count_if(order, [&](NodeId one) { return state.find(one)->zone == zone; });
  };
  while (!nodes.empty()) {
    const auto next = std::ranges::min_element(nodes, {}, size_of_zone);
    order = with_newcomer(state, order, *next).order();
    nodes.erase(next);
  }
  // A node that changes its position changes all its shards, so that is the last resort.
  int least = INT32_MAX;
  for (std::optional<Ring> ring = Ring(state, order); ring; ring = with_fewer_clashes(*ring)) {
    if (const int excess = ring->excess_partners(ring->sets_for_shards()); excess < least) {
      least = excess;
      order = ring->order();
    }
    if (least == 0) {
      break;
    }
  }
  return order;
}

}  // namespace godwit::membership
