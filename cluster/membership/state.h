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
#include <string>
#include <string_view>
#include <vector>

#include "base/encoding/edge_ids.h"
#include "base/ids.h"
#include "cluster/membership/features.h"
#include "cluster/raft/types/configuration.h"

namespace godwit::membership {

inline constexpr raft::GroupId kMetaGroup{0};

// A spread cluster has at most this many storage nodes. Each has streams to all others.
inline constexpr std::size_t kNodesMax = 32;
// In any other cluster each has a replica of every group, so further ones would only add work.
inline constexpr std::size_t kEverywhereNodesMax = 5;
// An edge node has no replica, but streams to all other nodes.
inline constexpr std::size_t kEdgesMax = 32;
// A group has this many voters, or one in a cluster with fewer nodes (voters/votes.h).
inline constexpr std::size_t kVoters = 3;
// The meta group of a spread cluster has up to this many, and with five copies every group has.
inline constexpr std::size_t kMostVoters = 5;

inline constexpr std::size_t kSeeds = 3;

// An Address is the "name:port" of a node. A new node takes it over from a lost one.
using Address = std::string;

// All nodes of a cluster have the same shape; the streams between them check that.
struct Shape {
  std::vector<Address> seeds;  // The configured members, at most kSeeds. They found the cluster.
  std::size_t groups = 0;      // The shards and the meta group.
};

// A Place orders the nodes, from 1. The first places belong to the seeds, whose addresses are
// therefore not stored, and may change with the configuration.
struct PlaceTag;
using Place = StrongId<PlaceTag, std::uint32_t>;
[[nodiscard]] constexpr Place place_at(std::size_t index) {
  return Place(static_cast<std::uint32_t>(index + 1));
}
[[nodiscard]] constexpr std::size_t index_of(Place place) { return place.value() - 1; }

// Each directory draws 128 random bits when it is created, and an edge node at each start.
using DiskId = std::array<std::byte, 16>;
inline constexpr DiskId kUnknownDisk{};

struct Node {
  NodeId id;    // It stands for one disk, and is never reused.
  Place place;  // 0 for an edge node.
  // The disk is unknown if a store from before the meta group had lost its list of disks.
  DiskId disk{};
  Address address;
  bool is_retiring = false;  // An operator removes the node (removal.h).
  std::string zone{};        // Only a spread cluster stores what the node has last reported.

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

// A Goal lists the nodes that have a group's replicas when all moves are done. The first one leads.
using Goal = std::vector<NodeId>;

struct State {
  Foundation foundation;
  std::uint64_t version = 0;   // The first is 1, and is in no log.
  std::uint32_t founders = 0;  // The first nodes have the ids from 1 to this number.
  NodeId last_node;            // The highest id that a storage node has ever got.
  std::vector<Node> nodes;     // The storage nodes, in the order of their places.
  std::vector<raft::Configuration> placement;  // The target of each group, by its id.
  std::uint32_t stored_level = 0;              // It is 0 up to kChangesLevel.
  std::vector<Node> edges;                     // In the order of their ids.
  NodeId last_edge;                // The highest id that an edge node has ever got, or 0.
  std::uint64_t edge_changes = 0;  // So many versions have changed nothing but the edge nodes.
  // The ring orders the storage nodes of a spread cluster (spread/ring.h). It lacks those that
  // retire, and those that have been silent for so long that their copies are made anew.
  std::vector<NodeId> ring;
  std::vector<Goal> goals;       // A spread cluster has one for each group.
  std::size_t copies = kVoters;  // The goal of a shard has so many nodes: kVoters or kMostVoters.
  // Empty seeds have founded the cluster at this Unix time, in seconds. It is 0 if one had data, or
  // if they did not know level 4.
  std::uint64_t founded_at = 0;

  // Returns whether each shard has `copies` replicas, instead of one on every node. That is for
  // good.
  [[nodiscard]] bool is_spread() const { return !ring.empty(); }
  [[nodiscard]] bool is_in_ring(NodeId node) const;
  // Returns null if the node is not a storage node, or no longer.
  [[nodiscard]] const Node* find(NodeId node) const;
  [[nodiscard]] const Node* find(std::string_view address) const;
  [[nodiscard]] const Node* find_edge(NodeId node) const;
  [[nodiscard]] const Node* find_edge(std::string_view address) const;
  // These find a node of either kind.
  [[nodiscard]] const Node* find_member(NodeId node) const;
  [[nodiscard]] const Node* find_member(std::string_view address) const;
  // Returns the storage nodes, and then the edge nodes.
  [[nodiscard]] std::vector<Node> members() const;
  // Returns whether the cluster has given this id to a node that is no longer a member.
  [[nodiscard]] bool is_former(NodeId node) const;
  // Returns the replica that the group should have on the node, or 0. It may be a learner.
  [[nodiscard]] raft::ReplicaId replica_on(raft::GroupId group, NodeId node) const;
  // Returns the number of groups that should have a voter on the node.
  [[nodiscard]] std::size_t votes_of(NodeId node) const;
  // Returns the number of groups that should have a replica of either kind on the node.
  [[nodiscard]] std::size_t replicas_of(NodeId node) const;
  // Returns the feature level that a program needs for this state. It never falls.
  [[nodiscard]] std::uint32_t level() const {
    if (stored_level != 0) {
      return stored_level;
    }
    return version == 1 && founders == kVoters ? kFirstLevel : kChangesLevel;
  }
  [[nodiscard]] bool has(Feature feature) const { return has_feature(level(), feature); }
  // The first two levels follow from other fields, so they are not stored.
  void store_level(std::uint32_t level) { stored_level = level > kChangesLevel ? level : 0; }

  friend bool operator==(const State&, const State&) = default;
};

// Returns whether the target has a voter on the node.
[[nodiscard]] bool votes_on(const raft::Configuration& target, NodeId node);

// Returns the configuration with which every group begins. Each founder has a replica whose id is
// that of its node.
[[nodiscard]] raft::Configuration first_configuration(std::size_t founders);

// Returns the first state of a cluster that all seeds have founded. `disks` has their disks.
[[nodiscard]] State first_state(const Foundation& foundation, std::span<const DiskId> disks,
                                const Shape& shape);
// Returns the first state of a cluster that one seed has founded with its data.
[[nodiscard]] State first_state(const Foundation& foundation, Place founder, const Shape& shape);

// Returns the place that a new node with this address gets.
[[nodiscard]] Place place_for(const Address& address, const State& state, const Shape& shape);

}  // namespace godwit::membership
