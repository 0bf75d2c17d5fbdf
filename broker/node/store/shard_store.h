// A ShardStore holds the logs and the states of a node's shards: on disk (store/node_store.h), or
// in memory if `storage.enabled` is false (store/memory/volatile_store.h). The shards work alike on
// both. An edge node has no shards to store (store/memory/edge_store.h).
//
// The node owns it, and it is destroyed after all readers of rows. The owner's thread calls it at
// the start, except where a method names another thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/config/cluster_plan.h"
#include "broker/shard_server/members/stored_member.h"
#include "cluster/replica/disk/commit_cycle.h"

namespace godwit::node {

using shard_server::FoundReplica;

// Creates the replicas of a node that is alone with one write, together with the rows `beside`.
[[nodiscard]] std::vector<FoundReplica> create_shards(std::uint16_t count,
                                                      replica::CommitCycle& cycle,
                                                      const storage::Batch& beside = {});

// Adds the gauge of `ShardStore::count_nodes`. `fingerprint` must outlive the sheet.
[[nodiscard]] Metric& add_node_count(MetricSheet& metrics, std::string_view fingerprint);
// Logs that the disks of the cluster have become full, or have room again.
void log_cluster_space(const Log& log, bool is_full);

class NodeStore;

class ShardStore {
 public:
  virtual ~ShardStore() = default;

  // Returns null if the store is in memory.
  [[nodiscard]] virtual NodeStore* on_disk() = 0;
  [[nodiscard]] virtual const config::ClusterPlan& plan() const = 0;
  // Returns the id that this node has at its start; 0 if no cluster has admitted it yet.
  [[nodiscard]] virtual NodeId node() const { return NodeId(1); }
  // Returns the feature level whose formats this node may use at its start.
  [[nodiscard]] virtual std::uint32_t level() const { return membership::kFirstLevel; }
  // Returns the secret from which the placement of names in shards derives.
  [[nodiscard]] virtual const storage::rocks::Id& cluster_id() const = 0;
  [[nodiscard]] HashKey placement_key() const;
  // Returns the time for the expiry of sessions and messages, in milliseconds since 1970.
  [[nodiscard]] virtual std::uint64_t time() const = 0;
  [[nodiscard]] virtual std::uint16_t shard_count() const = 0;
  // Hands the shards over to the shard server. Call this once.
  [[nodiscard]] virtual std::vector<FoundReplica> take_shards() = 0;

  // Thread: the shard server's; any, if the store is on disk.
  [[nodiscard]] virtual const storage::Store& rows() const = 0;
  // Writes on the caller's thread. No commit thread may be running.
  virtual void write(std::span<const replica::CommitWork> works) = 0;

  // The service thread calls these two once a second. `cluster_is_full` says that, by gossip, no
  // majority has disk space. The metrics show `count`, which is the number of storage nodes.
  virtual void look(bool /*cluster_is_full*/) {}
  virtual void count_nodes(std::size_t /*count*/) {}

  // The flag is set while requests that would make the store grow are refused (P-6). Thread: any.
  [[nodiscard]] virtual const std::atomic<bool>& space_word() const = 0;
  [[nodiscard]] virtual const MetricSheet& metrics() const = 0;
};

}  // namespace godwit::node
