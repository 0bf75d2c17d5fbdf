// PeerNodes is what this process knows about the other nodes and has to send them, apart from any
// shard: the peer sessions, the routes of nodes, their statuses, and the messages at QoS 0.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/shard_server/common/probe.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/peers/gossip.h"
#include "broker/shard_server/peers/node_routes.h"
#include "broker/shard_server/peers/peer_sessions.h"
#include "broker/shard_server/peers/raft_sender.h"

namespace godwit::shard_server {

// The part of a node's status that its owner measures.
struct NodeLoad {
  std::uint64_t clients = 0;
  bool lacks_space = false;  // The disk is nearly full.
  records::Rebalancing rebalancing = {};
};

class PeerNodes {
 public:
  PeerNodes(const ServerIdentity& identity, const ServerLimits& limits, Random& random,
            Probe& probe);

  // Sets the id of a node that was admitted. Call it before any node is added.
  void name(NodeId self);
  // Adds a member of the cluster. This node and known members are skipped.
  void add(NodeId node);
  void remove(NodeId node, Answers& answers);
  // Call it when the members are added and removed.
  void set_voters(std::set<Gossip::Voters> voters) { gossip_.set_voters(std::move(voters)); }
  // Returns false on a node that is alone, and true in a cluster of any size.
  [[nodiscard]] bool exist() const { return identity_.is_clustered; }
  // Returns whether this node and the nodes that it reaches are a majority of every group.
  [[nodiscard]] bool reaches_majority() const;
  // Returns whether neither this node nor any that it reaches has a peer session with `node`.
  [[nodiscard]] bool nobody_reaches(NodeId node) const {
    return !sessions_.is_open(node) && !gossip_.way_to(node);
  }

  [[nodiscard]] PeerSessions& sessions() { return sessions_; }
  [[nodiscard]] const PeerSessions& sessions() const { return sessions_; }
  [[nodiscard]] NodeRoutes& routes() { return routes_; }
  [[nodiscard]] const Gossip& gossip() const { return gossip_; }
  [[nodiscard]] RaftSender& raft_sender() { return raft_sender_; }
  [[nodiscard]] ToPeers& output() { return output_; }

  // --- statuses (P-20) -------------------------------------------------------------------------

  void set_load(const NodeLoad& load) { load_ = load; }
  [[nodiscard]] const NodeLoad& load() const { return load_; }
  // Records which nodes this one reaches at present.
  void look(Instant now);
  // Publishes this node's status. The caller fills in the fields that concern its leaders.
  void say(records::NodeStatus status);
  void hear(const std::vector<records::NodeStatus>& statuses, Instant now);

  // --- messages at QoS 0 (P-21) ----------------------------------------------------------------

  // Sends a message to its nodes, directly or through a node that reaches them.
  void bring(const records::NodePublish& message);
  // Takes a relayed message. Returns it if it is for this node's clients.
  [[nodiscard]] std::optional<records::ForNode> hear(NodeId from, records::Relayed message);

 private:
  // Returns false if no node can take the message, or if `to` is reachable directly.
  [[nodiscard]] bool bring_around(NodeId to, const std::string& record);

  ServerIdentity identity_;
  Probe& probe_;
  ToPeers output_;
  PeerSessions sessions_;
  NodeRoutes routes_;
  Gossip gossip_;
  RaftSender raft_sender_;
  NodeLoad load_;
  std::uint64_t relayed_ = 0;
};

}  // namespace godwit::shard_server
