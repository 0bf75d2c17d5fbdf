// The TenantExchange tells the accounts of this node what the other nodes use of each quota. Once a
// second a storage node asks every node, and an edge node asks one storage node about all. Only
// changes travel, and nothing does while no tenant has such a quota.
//
// The agent owns it. The service thread calls `look`, and any thread the rest.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "broker/admin/agent/host.h"
#include "broker/admin/agent/questions/tenant_questions.h"

namespace godwit::admin {

[[nodiscard]] TenantUse use_of(const tenancy::Account& account);

class TenantExchange {
 public:
  // The uses of a node that has not answered for so many looks end.
  static constexpr std::uint32_t kSilentLooksMax = 5;

  explicit TenantExchange(Host& host);
  void look();
  [[nodiscard]] UsesReply answer(const UsesQuestion& question) const;
  [[nodiscard]] TenantsQuestion::Reply answer(const TenantsQuestion& question) const;

 private:
  struct Shared;
  // These are the counters of an account at the last look.
  struct Seen {
    std::uint64_t received = 0;
    std::uint64_t bytes = 0;
    std::uint64_t delays = 0;
  };

  // The caller of these two holds the lock.
  void note_own_uses(const tenancy::Tenants& tenants, NodeId self);
  // Returns the nodes to ask now, and ends the uses of those that are silent or gone.
  [[nodiscard]] std::map<NodeId, UsesQuestion> choose_sources(const std::vector<Member>& members);

  Host& host_;
  const std::shared_ptr<Shared> shared_;             // A reply may come after the end of the agent.
  std::shared_ptr<const tenancy::Tenants> tenants_;  // These were in force at the last look.
  std::map<std::string, Seen> seen_;
  NodeId last_source_;  // An edge node has last asked this node.
};

}  // namespace godwit::admin
