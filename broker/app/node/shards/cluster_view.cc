#include "broker/app/node/shards/cluster_view.h"

#include <utility>

namespace godwit::app {
namespace {

constexpr Duration kInterval = std::chrono::seconds(1);

const char* state_of(const shard_server::Gossip& gossip, const shard_server::Gossip::Member& member,
                     Instant now) {
  if (!gossip.runs(member.status.node, now)) {
    return "down";
  }
  if (member.status.is_leaving) {
    return "leaving";
  }
  if (member.lost_at) {
    return "unreachable";
  }
  if (member.status.waits_for_disk) {
    return "waits for its disk";
  }
  return member.status.lacks_space ? "lacks space" : "up";
}

}  // namespace

std::vector<admin::ClusterNode> describe_nodes(const shard_server::Gossip& gossip,
                                               const std::vector<std::string>& addresses,
                                               Instant now) {
  std::vector<admin::ClusterNode> nodes;
  for (const auto& [node, member] : gossip.members()) {
    admin::ClusterNode& one = nodes.emplace_back();
    one.node = node.value();
    one.address = addresses.at(node.value() - 1);
    one.state = state_of(gossip, member, now);
    if (!gossip.runs(node, now)) {
      continue;  // The node's clients and shards have moved to other nodes, which count them.
    }
    one.clients = member.status.clients;
    one.shards_led = member.status.shards_led;
    for (const NodeId reached : member.status.reached) {
      one.reaches.push_back(reached.value());
    }
  }
  return nodes;
}

void ClusterView::exchange(shard_server::ShardServer& shard_server, Instant now) {
  if (now < next_) {
    return;
  }
  next_ = now + kInterval;
  shard_server.set_load({.clients = clients_, .lacks_space = lacks_space_});
  is_full_ = shard_server.gossip().is_full(now);
  others_have_space_ = shard_server.gossip().others_have_space(now);
  std::vector<admin::ClusterNode> nodes = describe_nodes(shard_server.gossip(), addresses_, now);
  const std::lock_guard lock(mutex_);
  nodes_ = std::move(nodes);
}

std::vector<admin::ClusterNode> ClusterView::nodes() const {
  const std::lock_guard lock(mutex_);
  return nodes_;
}

}  // namespace godwit::app
