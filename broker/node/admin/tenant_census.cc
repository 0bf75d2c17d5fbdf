#include "broker/node/admin/tenant_census.h"

#include <algorithm>
#include <utility>

namespace godwit::node {
namespace {

// A former leader keeps its count until every node has heard that of the next one. Otherwise a
// tenant could make the shard's sessions a second time, and would keep them.
constexpr Duration kFormerCountTime = std::chrono::seconds(5);

std::uint32_t count_in(const shard::TenantSessions::Counts& counts, std::string_view name) {
  const auto found = counts.find(name);
  return found == counts.end() ? 0 : found->second;
}

}  // namespace

void TenantCensus::set(Counts& of_shard, const std::string& name, std::uint32_t count) {
  due_.insert(name);
  const std::uint32_t sum = count_in(sums_, name) + count - count_in(of_shard, name);
  for (const auto& [counts, value] : {std::pair(&sums_, sum), {&of_shard, count}}) {
    if (value == 0) {
      counts->erase(name);
    } else {
      (*counts)[name] = value;
    }
  }
}

void TenantCensus::look(shard_server::LocalShards& shards,
                        std::shared_ptr<const tenancy::Tenants> tenants) {
  shards_ = &shards;
  std::map<ShardId, Led> former = std::exchange(led_, {});
  std::uint32_t under_way = 0;
  for (const shard_server::LocalShard& local : std::as_const(shards)) {
    shard::TenantSessions& its = local.replica->shard().sessions().of_tenants();
    const std::set<std::string> changed = its.take_changed();
    if (!local.leadership) {
      continue;
    }
    under_way += static_cast<std::uint32_t>(local.leadership->registrar().opens_under_way());
    Led& led = led_[local.id];
    if (const auto known = former.find(local.id);
        known != former.end() && known->second.term == local.led_term) {
      led = std::move(former.extract(known).mapped());
      for (const std::string& name : changed) {
        set(led.counts, name, count_in(its.counts(), name));
      }
      continue;
    }
    led.term = local.led_term;
    for (const auto& [name, count] : its.counts()) {
      set(led.counts, name, count);
    }
  }
  for (auto& [id, led] : former) {
    led.kept_until = std::min(led.kept_until, shards.now() + kFormerCountTime);
    if (!led_.contains(id) && shards.now() < led.kept_until) {
      led_.emplace(id, std::move(led));
      continue;
    }
    while (!led.counts.empty()) {
      set(led.counts, std::string(led.counts.begin()->first), 0);
    }
  }
  if (std::exchange(tenants_, std::move(tenants)) != tenants_) {
    for (const auto& [name, sum] : sums_) {
      due_.insert(name);  // A tenant that is new here may have sessions already.
    }
  }
  tell_accounts(under_way);
}

void TenantCensus::tell_accounts(std::uint32_t under_way) {
  for (const std::string& name : std::exchange(due_, {})) {
    if (const tenancy::Tenant* tenant = tenants_->find(name)) {
      // A session that was admitted keeps its place while its Open may be on its way to the log.
      const std::uint32_t applied = count_in(sums_, name);
      const std::uint32_t count =
          std::clamp(tenant->account->sessions(), applied, applied + under_way);
      tenant->account->set_sessions(count);
      if (count != applied) {
        due_.insert(name);
      }
    }
  }
}

TenantCensus::Held TenantCensus::count_replicas(std::string_view name) const {
  Held held;
  for (const shard_server::LocalShard& local : *shards_) {
    const std::uint32_t count =
        count_in(local.replica->shard().sessions().of_tenants().counts(), name);
    std::uint32_t own = count;
    if (!local.leadership) {
      const auto former = led_.find(local.id);
      own = former == led_.end() ? 0 : std::min(count, count_in(former->second.counts, name));
    }
    held.own += own;
    held.followed += count - own;
  }
  return held;
}

bool TenantCensus::admit(std::string_view name) {
  const tenancy::Tenant* tenant = tenants_ == nullptr ? nullptr : tenants_->find(name);
  if (tenant == nullptr) {
    return true;
  }
  due_.emplace(name);
  // After a start or a death, the last look and the reports of other nodes may lack whole shards.
  const tenancy::Quotas& quotas = tenant->definition.quotas;
  const Held held = quotas.sessions_max == 0 ? Held() : count_replicas(name);
  tenancy::Account& account = *tenant->account;
  account.set_sessions(std::max(account.sessions(), held.own));
  return account.admit_session(quotas, held.followed);
}

}  // namespace godwit::node
