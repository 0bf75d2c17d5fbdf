// The status that a node announces once a second and that other nodes pass on (P-20).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"

namespace godwit::records {

inline constexpr std::size_t kClientAddressBytesMax = 300;

// An operator gives this order at one node, whose status has it for some seconds.
struct RebalanceOrder {
  std::uint64_t id = 0;    // Random; 0 means no order.
  std::uint32_t rate = 0;  // Connections a second that each node may move; 0 ends a rebalance.
  friend bool operator==(const RebalanceOrder&, const RebalanceOrder&) = default;
};

// This part of a status serves to spread clients over the nodes.
struct Rebalancing {
  std::string client_address;  // Clients reach the node there; empty if that is not configured.
  RebalanceOrder order;
  bool moves_clients = false;
  friend bool operator==(const Rebalancing&, const Rebalancing&) = default;
};

struct NodeStatus {
  NodeId node;
  std::uint64_t version = 0;    // Higher than in every earlier status of this node.
  std::vector<NodeId> reached;  // The nodes with which this node exchanges peer batches.
  bool is_leaving = false;      // The node is about to stop; nothing new may begin there.
  bool waits_for_disk = false;  // The node has been waiting for its disk for seconds.
  bool holds_wills = false;     // It may lack stored users and rules, so it should not lead.
  bool lacks_space = false;     // Disk space is low; the node takes no more client messages.
  // These fields describe the node's load.
  std::uint64_t clients = 0;
  std::uint64_t shards_led = 0;
  // Version and digest of the node's routes (NodeRoutes). A node that has this version must have
  // routes with this digest.
  std::uint64_t routes_version = 0;
  std::uint64_t routes_digest = 0;
  Rebalancing rebalancing = {};
  std::uint64_t started_ms = 0;  // The process started at this Unix time; 0 if it does not say.

  friend bool operator==(const NodeStatus&, const NodeStatus&) = default;
};

}  // namespace godwit::records
