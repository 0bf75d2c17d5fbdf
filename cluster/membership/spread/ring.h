// The ring orders the nodes of a spread cluster so that neighbours are in different zones. A shard
// lives on a triple of neighbours, so a node has few Raft partners, however large the cluster is.
//
//   a1 b1 c1 a2 b2 c2      triples: a1 b1 c1, b1 c1 a2, c1 a2 b2, ..., c2 a1 b1
//
// With five copies the sets have five neighbours, and at most two of them share one of three zones.
// A set skips a neighbour if that gives it a further zone. A node without a zone shares none.
//
// The class and the function are pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/membership/state.h"

namespace godwit::membership {

// The plan keeps the Raft partners of a node within this number, unless the zones differ in size.
[[nodiscard]] constexpr int partners_max(std::size_t copies) {
  return 3 * (static_cast<int>(copies) - 1);
}

// Seats is a set of positions in a ring, one bit for each.
using Seats = std::uint32_t;
static_assert(kNodesMax <= 32);
[[nodiscard]] constexpr Seats seat_at(std::size_t position) { return Seats{1} << position; }

class Ring {
 public:
  // `order` lists storage nodes of the state.
  Ring(const State& state, std::vector<NodeId> order);

  [[nodiscard]] const std::vector<NodeId>& order() const { return order_; }
  [[nodiscard]] std::size_t size() const { return order_.size(); }
  [[nodiscard]] Seats seats_of(const std::vector<raft::Member>& members) const;
  [[nodiscard]] std::vector<NodeId> nodes_at(Seats seats) const;

  // Returns the sets of `count` neighbours that have all zones, or keep a majority without any one
  // of three or more zones. Each node of a ring of three or more is in a set of three.
  [[nodiscard]] std::vector<Seats> neighbourhoods(std::size_t count) const;
  // Returns the sets for shards. If a lost node has left zones that allow none, such as 3 + 1 + 1,
  // the zone that is largest gets a further copy.
  [[nodiscard]] std::vector<Seats> sets_for_shards() const;
  // Returns the sum of the partners beyond `partners_max` that groups on these sets give the nodes.
  [[nodiscard]] int excess_partners(const std::vector<Seats>& sets) const;
  // Returns a measure of how close the nodes of one zone are. It is 0 if no triple has to skip.
  [[nodiscard]] int clashes() const;

  // Returns the ring in which the node at `from` has the position `to`.
  [[nodiscard]] Ring with_move(std::size_t from, std::size_t to) const;

 private:
  [[nodiscard]] Seats walk(std::size_t start, std::size_t stride, std::size_t count,
                           std::size_t in_zone_max) const;
  [[nodiscard]] std::vector<Seats> sets_of(std::size_t count, std::size_t in_zone_max) const;

  std::vector<NodeId> order_;
  std::vector<std::size_t> zones_;  // Each position has the number of its zone.
  std::size_t zone_count_ = 0;
  std::size_t copies_;
};

// Returns a ring of `nodes`. Those in the ring of the state keep their order, unless that would
// give a node too many partners.
[[nodiscard]] std::vector<NodeId> arrange_ring(const State& state, std::vector<NodeId> nodes);

}  // namespace godwit::membership
