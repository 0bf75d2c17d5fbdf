#include "broker/app/node/shards/cluster_view.h"
#include "base/encoding/hex.h"

#include <algorithm>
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

admin::ClusterReplicas describe_replicas(const membership::Report& report) {
  using membership::Condition;
  admin::ClusterReplicas replicas{.copied_bytes = report.copied_bytes};
  for (std::uint32_t group = 0; group < report.replicas.size(); ++group) {
    const Condition condition = report.replicas[group];
    ++(condition == Condition::kVotes     ? replicas.voting
       : condition == Condition::kMissing ? replicas.missing
                                          : replicas.copying);
    if (condition == Condition::kReceives && raft::GroupId(group) != membership::kMetaGroup) {
      replicas.receiving.push_back(shard_server::shard_of(raft::GroupId(group)).value());
    }
  }
  return replicas;
}

// Describes a process that is not the member at its place, or any process if this node has no
// state.
void describe_by_report(const membership::Peer& peer, admin::ClusterNode& one) {
  if (peer.contact != membership::Contact::kReports) {
    one.state = peer.contact == membership::Contact::kSilent ? "down" : "unreachable";
    return;
  }
  one.id = peer.report.node.value();
  one.disk = to_hex(peer.report.disk);
  one.state = peer.report.is_applicant() ? "waits for admission" : "up";
  one.replicas = describe_replicas(peer.report);
}

void describe_member(const ClusterFacts& facts, const membership::Node& node, Instant now,
                     admin::ClusterNode& one) {
  const shard_server::Gossip::Member& member = facts.gossip.members().at(node.id);
  one.id = node.id.value();
  one.disk = to_hex(node.disk);
  one.state = state_of(facts.gossip, member, now);
  if (!facts.gossip.runs(node.id, now)) {
    return;  // The node's clients and shards have moved to other nodes, which count them.
  }
  one.clients = member.status.clients;
  one.shards_led = member.status.shards_led;
  for (const NodeId id : member.status.reached) {
    if (const membership::Node* reached = facts.state->find(id)) {
      one.reaches.push_back(reached->place.value());
    }
  }
  std::ranges::sort(one.reaches);
  if (const auto& report = facts.peers.at(index_of(node.place)).report;
      is_member(*facts.state, node.place, report)) {
    one.replicas = describe_replicas(report);
  }
}

}  // namespace

admin::Cluster describe_cluster(const ClusterFacts& facts, Instant now) {
  admin::Cluster page{.version = facts.state ? facts.state->version : 0};
  for (std::size_t index = 0; index < facts.addresses.size(); ++index) {
    admin::ClusterNode one{.node = index + 1, .address = facts.addresses[index]};
    const membership::Peer& peer = facts.peers.at(index);
    if (!facts.state ||
        (peer.contact == membership::Contact::kReports && peer.report.is_applicant())) {
      describe_by_report(peer, one);
    } else {
      describe_member(facts, facts.state->nodes.at(index), now, one);
    }
    page.nodes.push_back(std::move(one));
  }
  if (const auto& wait = facts.wait) {
    const std::string& address = facts.addresses.at(index_of(wait->place));
    page.wait = {std::string(name_of(wait->obstacle)), address, describe(wait->obstacle, address)};
  }
  return page;
}

std::optional<membership::Report> ClusterView::exchange(shard_server::ShardServer& shard_server,
                                                        Instant now) {
  if (now < next_) {
    return std::nullopt;
  }
  next_ = now + kInterval;
  shard_server.set_load({.clients = clients_, .lacks_space = lacks_space_});
  is_full_ = shard_server.gossip().is_full(now);
  others_have_space_ = shard_server.gossip().others_have_space(now);

  const membership::Membership& membership = shard_server.members().membership();
  membership::Peers peers = membership.peers();
  admin::Cluster page = describe_cluster({addresses_, membership.record().state, peers,
                                          shard_server.gossip(), shard_server.members().wait()},
                                         now);
  const std::lock_guard lock(mutex_);
  page_ = std::move(page);
  return std::move(peers.at(index_of(membership.self().place)).report);
}

admin::Cluster ClusterView::page() const {
  const std::lock_guard lock(mutex_);
  return page_;
}

}  // namespace godwit::app
