// Reads metrics across the sheets of all threads: rows with the same name are added up, whatever
// their labels.
//
// Any thread may use it. The sheets must outlive it, and must have all their rows before it is
// constructed.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "base/telemetry/metrics.h"

namespace godwit::admin {

class MetricSums {
 public:
  explicit MetricSums(std::span<const MetricSheet* const> sheets);

  // Returns 0 if no sheet has a metric of that name.
  [[nodiscard]] std::int64_t read(std::string_view name) const;

 private:
  std::map<std::string_view, std::vector<const Metric*>> metrics_;
};

}  // namespace godwit::admin
