// A ClusterPlan lists the names of the members and says which of them this node has. Both are fixed
// when the cluster is created.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/app/config/config.h"
#include "cluster/membership/state.h"
#include "storage/rocksdb/files/identity.h"

namespace godwit::app {

struct ClusterPlan {
  std::vector<std::string> members;  // The "name:port" of each place.
  membership::Place self{1};
  std::optional<storage::rocks::Id> cluster;  // Unset if this node runs alone.

  [[nodiscard]] bool is_alone() const { return !cluster.has_value(); }
  [[nodiscard]] std::size_t places() const { return is_alone() ? 1 : members.size(); }
  // Returns nothing if no member has this address.
  [[nodiscard]] std::optional<membership::Place> place_of(std::string_view address) const;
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

}  // namespace godwit::app
