// Writes metrics in the text format of Prometheus. No other code knows that format or its library.
//
// Pure. Thread: any; the counters are read while other threads update them.
#pragma once

#include <span>
#include <string>

#include "base/telemetry/metrics.h"
#include "broker/admin/operations.h"
#include "broker/admin/process_metrics.h"

namespace godwit::admin {

// Adds up the metrics that have the same name and labels in several sheets.
[[nodiscard]] std::string metrics_text(std::span<const MetricSheet* const> sheets,
                                       const ProcessMetrics& process, const Version& version);

}  // namespace godwit::admin
