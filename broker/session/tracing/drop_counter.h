// Fronts, shards and the ports between them count their drops in one family of metrics.
#pragma once

#include <string_view>

#include "base/telemetry/metrics.h"

namespace godwit::session {

[[nodiscard]] inline Metric& add_drop_counter(MetricSheet& sheet, std::string_view reason) {
  return sheet.add({MetricKind::kCounter, "godwit_messages_dropped_total",
                    "Messages not delivered to a matching subscriber.", "reason", reason});
}

}  // namespace godwit::session
