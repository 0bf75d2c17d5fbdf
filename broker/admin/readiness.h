// Says whether a node accepts clients, and if not, why. /readyz and the metrics use the same table.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace godwit::admin {

enum class Readiness : std::uint8_t {
  kReady,
  kStarting,
  kOtherNodes,   // This node has begun with an empty directory, and is no member yet.
  kCopying,      // Some replica of this node is missing or new.
  kOutlines,     // This edge node has started, and still loads what it needs of the shards.
  kLeaders,      // Some shard has no leader that this node follows.
  kOldCopy,      // Like kLeaders, and the store lacks entries that this node had acknowledged.
  kFormerNode,   // This node has started while one that is no member any more still owns sessions.
  kConnectors,   // This node has started, and a connector of its file has not subscribed yet.
  kDiskSpace,    // This node lacks disk space for publishes that the other nodes would accept.
  kRebalancing,  // This node sends clients away, and a load balancer must not bring them back.
  // These two stand for the membership::Obstacle of the same name.
  kFoundingForbidden,
  kOlderCluster,
  kStopping,
};

struct NotReady {
  Readiness readiness;
  std::string_view label;  // The value of the metric's label `reason`.
  std::string_view text;   // The text in the reply of /readyz.
};

inline constexpr std::array kNotReady{
    NotReady{Readiness::kStarting, "starting", "starting"},
    NotReady{Readiness::kOtherNodes, "other_nodes", "waiting for other nodes"},
    NotReady{Readiness::kCopying, "copying", "copying replicas from the other nodes"},
    NotReady{Readiness::kOutlines, "outlines",
             "loading routes, retained messages, users and rules"},
    NotReady{Readiness::kLeaders, "leaders", "waiting for leaders of shards"},
    NotReady{Readiness::kOldCopy, "old_copy",
             "waiting for leaders of shards, and the store is an old copy"},
    NotReady{Readiness::kFormerNode, "former_node",
             "waiting for the lease of a replaced node to end"},
    NotReady{Readiness::kConnectors, "connectors", "waiting for connectors to subscribe"},
    NotReady{Readiness::kDiskSpace, "disk_space",
             "the disk is nearly full, and other nodes have room"},
    NotReady{Readiness::kRebalancing, "rebalancing", "moving clients to other nodes"},
    NotReady{Readiness::kFoundingForbidden, "founding_forbidden",
             "the first three nodes are empty, and cluster.may_found is false"},
    NotReady{Readiness::kOlderCluster, "older_cluster", "an older cluster has the same cluster.id"},
    NotReady{Readiness::kStopping, "stopping", "stopping"},
};

}  // namespace godwit::admin
