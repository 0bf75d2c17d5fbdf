#include "broker/shard_server/peers/peer_nodes.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace godwit::shard_server {

PeerNodes::PeerNodes(const ServerIdentity& identity, const ServerLimits& limits, Random& random,
                     Probe& probe)
    : identity_(identity),
      probe_(probe),
      sessions_(identity.process, limits.link_delay),
      routes_(identity.process, identity.thread_count, sessions_),
      gossip_(identity.node),
      raft_sender_(output_, random, limits.snapshot_chunk_bytes) {}

void PeerNodes::name(NodeId self) {
  identity_.node = self;
  gossip_ = Gossip(self);
}

void PeerNodes::add(NodeId node) {
  if (node != identity_.node) {
    sessions_.add(node);
    gossip_.add(node);
  }
}

void PeerNodes::remove(NodeId node, Answers& answers) {
  sessions_.remove(node);
  gossip_.remove(node);
  routes_.forget(node, answers);
}

bool PeerNodes::reaches_majority() const {
  return gossip_.is_majority(
      [&](NodeId node) { return node == identity_.node || sessions_.is_open(node); });
}

// --- statuses ------------------------------------------------------------------------------------

void PeerNodes::look(Instant now) {
  for (const NodeId node : sessions_.partners()) {
    gossip_.see(node, sessions_.is_open(node), now);
  }
}

void PeerNodes::say(records::NodeStatus status) {
  status.lacks_space = load_.lacks_space;
  status.clients = load_.clients;
  status.rebalancing = load_.rebalancing;
  status.started_ms = records::to_milliseconds(identity_.wall_at_start);
  status.routes_version = routes_.version();
  status.routes_digest = routes_.digest();
  std::ranges::copy_if(sessions_.partners(), std::back_inserter(status.reached),
                       [&](NodeId one) { return sessions_.is_open(one); });
  gossip_.say(std::move(status));
}

void PeerNodes::hear(const std::vector<records::NodeStatus>& statuses, Instant now) {
  for (const records::NodeStatus& status : statuses) {
    if (gossip_.hear(status, now) && routes_.differ(status)) {
      // A new peer session makes the two nodes exchange all their routes again.
      probe_.node_routes_differed();
      sessions_.lost(status.node);
    }
  }
}

// --- messages at QoS 0 ---------------------------------------------------------------------------

void PeerNodes::bring(const records::NodePublish& message) {
  for (const NodeId node : message.nodes) {
    // A relay does not carry the count of hand-ons, without which a message could go in circles.
    const bool is_sent = sessions_.bring(node, message.record, message.hand_ons) ||
                         (message.hand_ons == 0 && bring_around(node, message.record));
    if (!is_sent) {
      probe_.node_message_dropped(message.record);
    }
  }
}

bool PeerNodes::bring_around(NodeId to, const std::string& record) {
  const auto way = sessions_.is_open(to) ? std::nullopt : gossip_.way_to(to);
  return way && sessions_.bring(*way, {identity_.node,
                                       to,
                                       identity_.process,
                                       sessions_.peer_epoch_with(to),
                                       record,
                                       {},
                                       ++relayed_});
}

// A message is relayed only once: a node passes it on only if it came directly from its writer.
std::optional<records::ForNode> PeerNodes::hear(NodeId from, records::Relayed message) {
  const NodeId to = message.to;
  if (to == identity_.node) {
    if (sessions_.hear(message)) {
      return records::ForNode{.record = std::move(message.record), .age = message.age};
    }
    probe_.message_overtaken(message.record);
  } else if (message.from == from) {
    if (sessions_.bring(to, message)) {
      probe_.node_message_relayed();
    } else {
      probe_.node_message_dropped(message.record);
    }
  }
  return std::nullopt;
}

}  // namespace godwit::shard_server
