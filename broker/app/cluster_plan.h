// Which nodes keep the shards together, and which of them this one is. Fixed when the cluster is
// made.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "broker/app/config.h"
#include "cluster/raft/configuration.h"
#include "storage/rocksdb/identity.h"

namespace godwit::app {

struct ClusterPlan {
  std::vector<std::string>
      members;  // "name:port", in the order of their numbers, which begin at 1.
  NodeId self{1};
  std::optional<storage::rocks::Id> cluster;  // Nothing: this node is alone.

  [[nodiscard]] bool is_alone() const { return !cluster.has_value(); }
  // Every node has a replica of every shard, with the number of the node.
  [[nodiscard]] raft::Configuration replicas() const;
  // Nothing: none of them.
  [[nodiscard]] std::optional<NodeId> node_at(std::string_view address) const;
};

// Nodes that agree have the same: on the cluster's id, its members in their order, and the number
// of shards. Others are refused when they introduce themselves, for one of them would take a node
// for another one. Of a plan with a cluster. Says nothing of the id, which is a secret.
[[nodiscard]] std::array<std::byte, 16> agreement_of(const ClusterPlan& plan,
                                                     std::uint16_t shard_count);

// Returns eight hexadecimal digits by which metrics of two clusters are told apart. `id` is that of
// the store's cluster, and cannot be guessed from the result.
[[nodiscard]] std::string fingerprint_of(const ClusterPlan& plan, const storage::rocks::Id& id);

// The members of a configuration that lists them parted by blanks.
[[nodiscard]] std::vector<std::string> members_of(const ClusterConfig& config);
// Of a configuration without mistakes (config_check.h).
[[nodiscard]] ClusterPlan plan_of(const ClusterConfig& config);

}  // namespace godwit::app
