#include "broker/node/admin/tenant_metrics.h"

#include <algorithm>

#include "broker/admin/agent/tenant_exchange.h"

namespace godwit::node {
namespace {

void add_series(std::string_view tenant, const admin::TenantUse& use, std::uint64_t used_percent,
                MetricSheet& sheet) {
  using enum MetricKind;
  const auto add = [&](MetricKind kind, std::string_view name, std::string_view help,
                       std::uint64_t value) {
    sheet.add({kind, name, help, "tenant", tenant}).set(static_cast<std::int64_t>(value));
  };
  add(kGauge, "godwit_tenant_connections", "Connected clients of a tenant at this node.",
      use.connections);
  add(kGauge, "godwit_tenant_sessions",
      "Its persistent sessions in the shards that this node leads.", use.sessions);
  add(kGauge, "godwit_tenant_retained_bytes", "Its retained messages in the whole cluster.",
      use.retained_bytes);
  add(kGauge, "godwit_tenant_quota_used_percent",
      "Use of its fullest quota that is no rate, in the whole cluster.", used_percent);
  add(kCounter, "godwit_tenant_messages_received_total", "PUBLISH packets from its clients.",
      use.received);
  add(kCounter, "godwit_tenant_messages_sent_total", "PUBLISH packets to its clients.", use.sent);
  add(kCounter, "godwit_tenant_connections_refused_total", "Refusals at its connections_max.",
      use.refused_connections);
  add(kCounter, "godwit_tenant_sessions_refused_total", "Refusals at its sessions_max.",
      use.refused_sessions);
  add(kCounter, "godwit_tenant_retained_refused_total", "Refusals at its retained_bytes_max.",
      use.refused_retained);
  add(kCounter, "godwit_tenant_rate_delays_total",
      "Publishes that waited for its rate, or that a gateway refused for it.", use.rate_delays);
}

}  // namespace

void add_tenant_metrics(const tenancy::Tenants& tenants, MetricSheet& sheet) {
  if (!tenants.is_in_use()) {
    return;
  }
  std::uint32_t count = 0;
  admin::TenantUse others;
  std::uint64_t others_percent = 0;
  tenants.scan({}, [&](const tenancy::Tenant& one) {
    if (one.state == tenancy::State::kRemoved) {
      return true;
    }
    const admin::TenantUse use = admin::use_of(*one.account);
    const std::uint64_t percent = one.account->used_percent(one.definition.quotas);
    if (++count <= tenants.options().series_max) {
      add_series(one.definition.name, use, percent, sheet);
    } else {
      add_use(others, use, /*is_of_other_node=*/false);
      others_percent = std::max(others_percent, percent);
    }
    return true;
  });
  if (count > tenants.options().series_max) {
    add_series("$other", others, others_percent, sheet);
  }
  sheet.add({MetricKind::kGauge, "godwit_tenants", "Tenants that are not removed."}).set(count);
}

}  // namespace godwit::node
