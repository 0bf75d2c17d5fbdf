// ClusterView passes status between the service thread and the shard server once a second. The
// admin pages get the status of all nodes, and the shard server gets this node's status for gossip.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/admin/operations.h"
#include "broker/app/config/cluster_plan.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::app {

// Returns the content of /cluster. `addresses` lists the members' addresses in their order.
[[nodiscard]] std::vector<admin::ClusterNode> describe_nodes(
    const shard_server::Gossip& gossip, const std::vector<std::string>& addresses, Instant now);

class ClusterView {
 public:
  explicit ClusterView(const ClusterPlan& plan)
      : addresses_(plan.members), others_have_space_(!plan.is_alone()) {}

  // Thread: the shard server's.
  void exchange(shard_server::ShardServer& shard_server, Instant now);

  // Thread: any.
  [[nodiscard]] std::vector<admin::ClusterNode> nodes() const;
  // Sets the number of clients connected to this node. The other nodes learn it by gossip.
  void set_client_count(std::uint64_t count) { clients_ = count; }
  // Sets whether this node's disk is nearly full. The other nodes learn it by gossip.
  void set_lacks_space(bool lacks) { lacks_space_ = lacks; }
  // Returns true if, by gossip, no majority of the nodes has disk space for published messages.
  [[nodiscard]] bool is_full() const { return is_full_; }
  // Returns true if, by gossip, the other nodes could store what this node has no space for.
  [[nodiscard]] bool others_have_space() const { return others_have_space_; }

 private:
  const std::vector<std::string> addresses_;
  std::atomic<std::uint64_t> clients_ = 0;
  std::atomic<bool> lacks_space_ = false;
  std::atomic<bool> is_full_ = false;
  std::atomic<bool> others_have_space_;
  Instant next_ = Instant::min();  // Used only by the shard server's thread.

  mutable std::mutex mutex_;
  std::vector<admin::ClusterNode> nodes_;
};

}  // namespace godwit::app
