// These are the stages of a message, each with a histogram of the time until it is reached. Fronts
// and shard servers fill them; docs/operations/metrics.md says from when each one counts.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

#include "base/telemetry/metrics.h"

namespace godwit {

enum class Stage : std::uint8_t {
  kReceived,
  kRouted,
  kSynced,
  kCommitted,
  kDelivered,
  kAcknowledged
};
inline constexpr std::array<std::string_view, 6> kStageNames{
    "received", "routed", "synced", "committed", "delivered", "acknowledged"};
inline constexpr std::string_view kStageMetric = "godwit_message_stage_seconds";

[[nodiscard]] constexpr std::string_view name_of_stage(Stage stage) {
  return kStageNames.at(static_cast<std::size_t>(stage));
}

[[nodiscard]] inline Histogram& add_stage(MetricSheet& sheet, Stage stage) {
  return sheet.add_histogram({MetricKind::kHistogram, kStageMetric,
                              "Time until a message reaches a stage, estimated from samples.",
                              "stage", name_of_stage(stage)});
}

// Adds up the histograms of a stage.
[[nodiscard]] inline Histogram::Totals totals_of(Stage stage,
                                                 std::span<const MetricSheet* const> sheets) {
  Histogram::Totals totals;
  for (const MetricSheet* sheet : sheets) {
    for (const auto& row : sheet->histograms()) {
      if (row.name.name == kStageMetric && row.name.label_value == name_of_stage(stage)) {
        row.metric.add_to(totals);
      }
    }
  }
  return totals;
}

}  // namespace godwit
