// ClusterView passes status between the service thread and the shard server once a second. The
// admin pages get the status of all nodes, and the shard server gets this node's status for gossip
// and the operator's requests.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/admin/operations.h"
#include "broker/config/cluster_plan.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::node {

struct ShardVotes {
  raft::Configuration configuration;
  bool is_led = false;
  std::optional<NodeId> leader = {};
};

// ClusterKnowledge holds this node's view of the cluster. The references last for one call.
struct ClusterKnowledge {
  const std::vector<membership::Address>& seeds;
  const std::optional<membership::State>& state;  // An applicant has none.
  const membership::Peers& peers;
  const shard_server::Gossip& gossip;
  std::optional<membership::Wait> wait;
  std::vector<ShardVotes> shards = {};  // An applicant has none.
};

// Returns the content of /cluster.
[[nodiscard]] admin::ClusterFacts describe_cluster(const ClusterKnowledge& facts, Instant now);

// Thread: the shard server's.
[[nodiscard]] inline admin::LostShards lost_shards_of(shard_server::ShardServer& server) {
  admin::LostShards all;
  for (std::uint16_t number = 0; number < server.shards().identity().shard_count; ++number) {
    if (server.outages().is_lost(ShardId(number))) {
      all.lost.push_back(number);
      if (server.outages().is_excluded(ShardId(number))) {
        all.excluded.push_back(number);
      }
    }
  }
  return all;
}

class ClusterView {
 public:
  // A Snapshot is what the shard server knew at the last exchange.
  struct Snapshot {
    admin::ClusterFacts page;
    NodeId self;
    std::optional<membership::State> state;  // An applicant has none.
    membership::Peers peers;
    std::vector<records::NodeStatus> serving;  // The nodes that can take clients.
    // A rebalance evens these out: the edge nodes among them if there are any, because a load
    // balancer may then send no client to a storage node.
    std::vector<records::NodeStatus> sharing;
    // Each shard's current term, and the index that its replica here has applied. That includes all
    // that was acknowledged until `has_all_until`, and no later term had a leader then.
    std::vector<raft::LogPosition> applied;
    Instant has_all_until = Instant::min();
  };

  explicit ClusterView(const config::ClusterPlan& plan) : others_have_space_(!plan.is_alone()) {}

  // Returns this node's own report whenever it has acted. Thread: the shard server's.
  std::optional<membership::Report> exchange(shard_server::ShardServer& shard_server, Instant now);
  // Makes the next `exchange` act. Thread: the shard server's.
  void hurry() { next_ = Instant::min(); }

  // Thread: any.
  [[nodiscard]] std::shared_ptr<const Snapshot> snapshot() const;
  // Returns true if this node is being removed, and has to stop now.
  [[nodiscard]] bool has_retired() const { return has_retired_; }
  // Returns the client address of the node that should get the clients if this one stops, or "".
  [[nodiscard]] std::string successor() const;
  void ask_for(const membership::Removal& removal);
  void ask_for_level() { needs_level_ = true; }
  // The other nodes learn this by gossip.
  void set_rebalancing(records::Rebalancing rebalancing);
  // Sets the number of clients connected to this node. The other nodes learn it by gossip.
  void set_client_count(std::uint64_t count) { clients_ = count; }
  // Sets whether this node's disk is nearly full. The other nodes learn it by gossip.
  void set_lacks_space(bool lacks) { lacks_space_ = lacks; }
  // The feature level only rises. The shard server's thread sets it, and any thread may ask.
  void reach_level(std::uint32_t level) { level_ = std::max(level_.load(), level); }
  [[nodiscard]] std::uint32_t level() const { return level_; }
  [[nodiscard]] bool has(membership::Feature feature) const { return has_feature(level_, feature); }
  // Says whether 0.3.0 runs here and may have connectors. It reserves their names in its fronts,
  // and relies on the other nodes to do the same. Any thread may ask.
  [[nodiscard]] bool has_member_with_fixed_names() const;
  // Returns true if, by gossip, no shard has a majority of voters with disk space.
  [[nodiscard]] bool is_full() const { return is_full_; }
  // Returns true if, by gossip, the other nodes could store what this node has no space for.
  [[nodiscard]] bool others_have_space() const { return others_have_space_; }

 private:
  void look_for_successor(shard_server::ShardServer& shard_server);

  std::atomic<bool> has_retired_ = false;
  std::atomic<std::uint64_t> clients_ = 0;
  std::atomic<bool> lacks_space_ = false;
  std::atomic<std::uint32_t> level_ = membership::kFirstLevel;
  std::atomic<bool> is_full_ = false;
  std::atomic<bool> others_have_space_;
  std::atomic<bool> needs_level_ = false;
  Instant next_ = Instant::min();  // Used only by the shard server's thread.

  mutable std::mutex mutex_;  // Guards the following fields.
  std::shared_ptr<const Snapshot> snapshot_ = std::make_shared<Snapshot>();
  std::map<NodeId, membership::Removal> removals_;
  records::Rebalancing rebalancing_;
  std::string successor_;  // Only the shard server's thread writes it, and may read it unguarded.
};

}  // namespace godwit::node
