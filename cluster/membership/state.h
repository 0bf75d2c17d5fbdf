// The State says which nodes are the cluster, and which replicas each Raft group should have. Every
// entry of the meta group's log is a whole State with the next version. A committed State is a fact
// that any node may pass on, and the higher version wins.
//
// The types are values, and the functions are pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/ids.h"
#include "cluster/raft/types/configuration.h"

namespace godwit::membership {

inline constexpr raft::GroupId kMetaGroup{0};

// A Place is a position in the configured list of members, from 1. It stands for a name, which a
// new node takes over from a lost one. A NodeId stands for one disk, and is never reused.
struct PlaceTag;
using Place = StrongId<PlaceTag, std::uint32_t>;
[[nodiscard]] constexpr Place place_at(std::size_t index) {
  return Place(static_cast<std::uint32_t>(index + 1));
}
[[nodiscard]] constexpr std::size_t index_of(Place place) { return place.value() - 1; }

// Each directory draws 128 random bits when it is created.
using DiskId = std::array<std::byte, 16>;
inline constexpr DiskId kUnknownDisk{};

struct Node {
  NodeId id;
  Place place;
  // The disk is unknown if a store from before the meta group had lost its list of disks.
  DiskId disk{};

  [[nodiscard]] bool may_have(const DiskId& other) const {
    return disk == other || disk == kUnknownDisk;
  }
  friend bool operator==(const Node&, const Node&) = default;
};

// A Foundation names an attempt to found a cluster, and then that cluster (founding.h). Its ballot
// is 0 in a cluster that is older than the meta group.
struct Foundation {
  std::uint64_t ballot = 0;
  DiskId founder{};
  friend bool operator==(const Foundation&, const Foundation&) = default;
};

struct State {
  Foundation foundation;
  std::uint64_t version = 0;   // The first is 1, and is in no log.
  std::uint32_t founders = 0;  // The first nodes have the ids from 1 to this number.
  NodeId last_node;            // The highest id that was ever given.
  std::vector<Node> nodes;     // One node for each place, in order.
  std::vector<raft::Configuration> placement;  // The target of each group, by its id.

  [[nodiscard]] const Node& at(Place place) const { return nodes.at(index_of(place)); }
  // Returns null if the node is not a member, or no longer.
  [[nodiscard]] const Node* find(NodeId node) const;
  // Returns the replica that the group should have on the node, or 0.
  [[nodiscard]] raft::ReplicaId replica_on(raft::GroupId group, NodeId node) const;

  friend bool operator==(const State&, const State&) = default;
};

// Returns the configuration with which every group begins. Each founder has a replica whose id is
// that of its node.
[[nodiscard]] raft::Configuration first_configuration(std::size_t founders);

// `disks` has the disks of the founders, in the order of their places.
[[nodiscard]] State first_state(const Foundation& foundation, std::span<const DiskId> disks,
                                std::size_t groups);

}  // namespace godwit::membership
