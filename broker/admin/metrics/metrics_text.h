// Writes metrics in the text format of Prometheus, or as OpenMetrics. No other code knows these
// formats or their library.
//
// Pure. Thread: any; the counters are read while other threads update them.
#pragma once

#include <span>
#include <string>

#include "base/telemetry/metrics.h"
#include "broker/admin/metrics/process_metrics.h"
#include "broker/admin/operations.h"

namespace godwit::admin {

enum class MetricsFormat : std::uint8_t { kPrometheus, kOpenMetrics };

// Adds up the metrics that have the same name and labels in several sheets.
[[nodiscard]] std::string metrics_text(std::span<const MetricSheet* const> sheets,
                                       const ProcessMetrics& process, const Version& version,
                                       MetricsFormat format = MetricsFormat::kPrometheus);

}  // namespace godwit::admin
