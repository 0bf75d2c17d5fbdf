// A ClusterPlan holds what the configuration says about the cluster and about this node in it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/config/config.h"
#include "cluster/membership/state.h"
#include "storage/rocksdb/files/identity.h"

namespace godwit::config {

// This is the largest message that a cluster replicates in its log. A log entry is sent in one
// piece, and the heartbeats of all shards wait behind it. An entry of this size reaches two
// followers at 200 Mbit/s before a lease expires.
inline constexpr std::size_t kClusterMessageBytesMax = std::size_t{32} << 20U;
// A record is larger than its message, because it also holds the topic and the destinations.
inline constexpr std::size_t kClusterRecordBytesMax =
    kClusterMessageBytesMax + (std::size_t{1} << 20U);

struct ClusterPlan {
  std::vector<membership::Address> members;  // The seeds.
  membership::Address self;
  std::optional<storage::rocks::Id> cluster;  // Unset if this node runs alone.
  std::string zone;
  Duration patience = std::chrono::minutes(1);  // See membership::Self.
  bool is_edge = false;
  Duration recopy_patience = std::chrono::minutes(10);  // See membership::Self.
  bool may_found = true;

  [[nodiscard]] bool is_alone() const { return !cluster.has_value(); }
};

// Returns a hash of the cluster id, the ordered members and the number of shards. A node with a
// different hash is refused in the handshake, because it could mistake one node for another. `plan`
// must have a cluster. The result does not reveal the id, which is a secret.
[[nodiscard]] std::array<std::byte, 16> agreement_of(const ClusterPlan& plan,
                                                     std::uint16_t shard_count);

// Returns eight hexadecimal digits that distinguish the metrics of two clusters. `id` is the
// cluster id in the store, and cannot be guessed from the result.
[[nodiscard]] std::string fingerprint_of(const ClusterPlan& plan, const storage::rocks::Id& id);

// Splits the configuration's list of members at blanks.
[[nodiscard]] std::vector<std::string> members_of(const ClusterConfig& config);
// `config` must have passed the checks in config/check.h.
[[nodiscard]] ClusterPlan plan_of(const ClusterConfig& config);

}  // namespace godwit::config
