// RetainedTallies adds the bytes of this front's retained messages to the accounts of the tenants
// below whose mounts they lie.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "broker/routing/retained/retained_store.h"
#include "broker/tenancy/tenants.h"

namespace godwit::front {

class RetainedTallies final : private routing::RetainedWatcher {
 public:
  explicit RetainedTallies(routing::RetainedStore& store) : store_(store) {}
  ~RetainedTallies() override { store_.watch(nullptr); }
  RetainedTallies(const RetainedTallies&) = delete;
  RetainedTallies& operator=(const RetainedTallies&) = delete;

  // Follows the change of one tenant. Either argument may be null.
  void change(const tenancy::Tenant* before, const tenancy::Tenant* now) {
    if (before != nullptr && now != nullptr && before->root == now->root &&
        before->account == now->account && has_mount(before) == has_mount(now)) {
      return;
    }
    if (const auto its = has_mount(before) ? find(*before) : tallies_.end();
        its != tallies_.end()) {
      before->account->retained_bytes -= its->second.bytes;
      tallies_.erase(its);
    }
    if (has_mount(now)) {
      const auto bytes = static_cast<std::int64_t>(store_.bytes_below(TenantId(), now->root));
      tallies_.emplace(now->root, Tally{now->account, bytes});
      now->account->retained_bytes += bytes;
    }
    store_.watch(tallies_.empty() ? nullptr : this);
  }

 private:
  struct Tally {
    std::shared_ptr<tenancy::Account> account;
    std::int64_t bytes = 0;
  };
  // Two tenants have the same root only by mistake, or while the root passes from one to the other.
  using Tallies = std::multimap<std::string, Tally, std::less<>>;

  static bool has_mount(const tenancy::Tenant* one) {
    return one != nullptr && one->state != tenancy::State::kRemoved;
  }
  Tallies::iterator find(const tenancy::Tenant& tenant) {
    auto [one, end] = tallies_.equal_range(tenant.root);
    while (one != end && one->second.account != tenant.account) {
      ++one;
    }
    return one == end ? tallies_.end() : one;
  }
  void changed(std::string_view topic, std::int64_t bytes) override {
    for (std::size_t slash = topic.find('/'); slash < tenancy::kMountBytesMax;
         slash = topic.find('/', slash + 1)) {
      for (auto [one, end] = tallies_.equal_range(topic.substr(0, slash + 1)); one != end; ++one) {
        one->second.bytes += bytes;
        one->second.account->retained_bytes += bytes;
      }
    }
  }

  routing::RetainedStore& store_;
  Tallies tallies_;
};

}  // namespace godwit::front
