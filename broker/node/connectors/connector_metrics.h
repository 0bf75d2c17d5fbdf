// Connectors come and go, so their metrics are written into a new sheet for each reader.
#pragma once

#include <string_view>

#include "base/telemetry/metrics.h"
#include "broker/node/connectors/slot.h"

namespace godwit::node {

// `name` must outlive the sheet.
void add_connector_metrics(std::string_view name, const ConnectorSlot& slot, MetricSheet& sheet);

}  // namespace godwit::node
