// The TenantCensus counts the persistent sessions of each tenant in the shards that this node
// leads, or has just led. Its work follows the sessions that have come and gone. Before it admits a
// session under a quota, it also reads the count of each replica that the node has.
//
// Thread: the shard server's.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "broker/shard_server/server/local_shards.h"
#include "broker/tenancy/tenants.h"

namespace godwit::node {

class TenantCensus {
 public:
  // Gives the accounts their counts. `shards` must outlive the calls of `admit`.
  void look(shard_server::LocalShards& shards, std::shared_ptr<const tenancy::Tenants> tenants);
  // access::Logins::admit_session describes this call.
  [[nodiscard]] bool admit(std::string_view name);

 private:
  using Counts = shard::TenantSessions::Counts;
  struct Led {
    raft::Term term;
    Counts counts;
    Instant kept_until = kNever;  // It is set when the node no longer leads the shard.
  };
  // These are a tenant's sessions in the replicas of this node, as of now.
  struct Held {
    std::uint32_t own = 0;       // This node reports them.
    std::uint32_t followed = 0;  // Only other nodes do.
  };

  [[nodiscard]] Held count_replicas(std::string_view name) const;
  void set(Counts& of_shard, const std::string& name, std::uint32_t count);
  // `under_way` is the number of Opens, of any client, that are not applied yet.
  void tell_accounts(std::uint32_t under_way);

  const shard_server::LocalShards* shards_ = nullptr;  // It is set together with `tenants_`.
  std::shared_ptr<const tenancy::Tenants> tenants_;
  std::map<ShardId, Led> led_;
  Counts sums_;
  std::set<std::string> due_;  // The accounts of these tenants differ from `sums_`.
};

}  // namespace godwit::node
