// TenantSessions counts the persistent sessions of each tenant in one shard, for their quotas. The
// counts follow from the sessions, and are no part of the replicated state.
//
// Thread: the shard's.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "broker/mqtt/text/tenant_names.h"
#include "broker/records/rows/row.h"

namespace godwit::shard {

class TenantSessions {
 public:
  using Counts = std::map<std::string, std::uint32_t, std::less<>>;

  // Call it when a session is loaded, gets a connection, or ends. `is_counted` is the session's.
  void count(const records::SessionRow& row, bool& is_counted) {
    const std::string_view tenant = mqtt::tenant_of(row.client_id);
    const bool counts = !tenant.empty() && !row.ended && row.expiry_interval_seconds != 0;
    if (std::exchange(is_counted, counts) == counts) {
      return;
    }
    const auto its = counts_.try_emplace(std::string(tenant)).first;
    if (changed_.size() < kChangedMax) {
      changed_.insert(its->first);
    }
    if (counts) {
      ++its->second;
    } else if (--its->second == 0) {
      counts_.erase(its);
    }
  }
  [[nodiscard]] const Counts& counts() const { return counts_; }  // No count is 0.
  [[nodiscard]] std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

 private:
  // While no tenant exists, nobody takes the changes, and clients may choose such ids.
  static constexpr std::size_t kChangedMax = 100'000;

  Counts counts_;
  std::set<std::string> changed_;
};

}  // namespace godwit::shard
