// Tells fronts and shards which users can log in under the current configuration.
//
// Owner: the node. Thread: any.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "broker/access/authentication/authenticators.h"
#include "broker/access/authentication/logins.h"
#include "broker/config/config.h"
#include "broker/node/admin/tenant_census.h"

namespace godwit::node {

class CurrentLogins final : public access::Logins {
 public:
  // The listeners of `config` stay as they are while the process runs.
  CurrentLogins(const config::Config& config,
                std::shared_ptr<const access::Authenticators> authenticators);

  [[nodiscard]] std::shared_ptr<const access::Authenticators> authenticators() const;
  void replace(std::shared_ptr<const access::Authenticators> authenticators);
  [[nodiscard]] bool can_log_in(const access::SessionOwner& owner) const override;
  // The nodes of a cluster may have different files, so there only a noted removal counts.
  [[nodiscard]] bool is_removed(const access::SessionOwner& owner) const override;
  void note_removal(const std::string& user_name);
  [[nodiscard]] bool admit_session(std::string_view tenant) const override {
    return census_.admit(tenant);
  }
  // Only the thread of the shard server uses it.
  [[nodiscard]] TenantCensus& census() { return census_; }

 private:
  static constexpr std::size_t kRemovalsMax = 100'000;  // Further ones are not noted.

  const bool is_alone_;
  const access::CertificateNames certificates_;
  mutable TenantCensus census_;
  // A mutex is cheap enough here, because a query comes with a login.
  mutable std::mutex mutex_;
  std::shared_ptr<const access::Authenticators> authenticators_;  // Guarded by mutex_.
  std::set<std::string, std::less<>> removals_;                   // Guarded by mutex_.
};

}  // namespace godwit::node
