// Tenants come and go, so their metrics are written into a new sheet for each reader.
#pragma once

#include "base/telemetry/metrics.h"
#include "broker/tenancy/tenants.h"

namespace godwit::node {

// `tenants` must outlive the sheet.
void add_tenant_metrics(const tenancy::Tenants& tenants, MetricSheet& sheet);

}  // namespace godwit::node
