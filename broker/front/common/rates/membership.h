// A Membership is a connection's place in its tenant.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <utility>

#include "broker/tenancy/mount.h"
#include "broker/tenancy/tenants.h"

namespace godwit::front {

class Membership {
 public:
  Membership(tenancy::SharedTenant tenant, tenancy::Mount mount)
      : mount_(std::move(mount)), account_(*tenant->account), tenant_(std::move(tenant)) {}
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;
  ~Membership() { uncount(); }

  [[nodiscard]] const tenancy::Mount& mount() const { return mount_; }
  [[nodiscard]] const tenancy::Tenant& tenant() const { return *tenant_; }
  [[nodiscard]] tenancy::Account& account() const { return account_; }
  [[nodiscard]] const tenancy::Quotas& quotas() const { return tenant_->definition.quotas; }

  // Returns false if the tenant may have no more connections. `client` is not 0. The call may be
  // repeated.
  [[nodiscard]] bool count(std::uint64_t client) {
    if (client_ == 0 && account_.enter(client, quotas())) {
      client_ = client;
    }
    return client_ != 0;
  }
  void uncount() {
    if (client_ != 0) {
      account_.leave(std::exchange(client_, 0));
    }
  }
  // Takes the new definition of the same tenant. Returns false for another tenant or mount.
  [[nodiscard]] bool follow(const tenancy::SharedTenant& tenant, const tenancy::Mount& mount) {
    if (tenant->account.get() != &account_ || mount != mount_) {
      return false;
    }
    tenant_ = tenant;
    return true;
  }

 private:
  const tenancy::Mount mount_;
  tenancy::Account& account_;  // `tenant_` keeps it alive.
  tenancy::SharedTenant tenant_;
  std::uint64_t client_ = 0;
};

}  // namespace godwit::front
