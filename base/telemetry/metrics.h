// Metric handles are plain counters that one thread writes and any thread reads.
//
// A `MetricSheet` belongs to one thread (or to one object used under one thread). Its counters are
// updated with a load and a store, never with a locked instruction, so a metric on the publish path
// costs about a nanosecond. broker/admin reads all sheets and adds up the metrics with the same
// name and labels. Client ids, topics and addresses must not be labels.
//
// Each room's `probe.h` wraps its handles in methods that are named as events.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace godwit {

enum class MetricKind : std::uint8_t { kCounter, kGauge };

// Only the sheet's thread writes a metric. Gauges may go down. The value shown is the sum over all
// threads, so each thread counts its own share.
class Metric {
 public:
  void add(std::int64_t delta) {
    value_.store(value_.load(std::memory_order_relaxed) + delta, std::memory_order_relaxed);
  }
  void increment() { add(1); }
  void decrement() { add(-1); }
  void set(std::int64_t value) { value_.store(value, std::memory_order_relaxed); }
  [[nodiscard]] std::int64_t read() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::int64_t> value_{0};
};

// Names and describes a metric. The texts are literals, so they outlive every sheet.
struct MetricName {
  MetricKind kind;
  std::string_view name;        // "godwit_publish_received_total"
  std::string_view help;        // one sentence
  std::string_view label = {};  // "qos", or empty
  std::string_view label_value = {};
  // Converts the counted unit to the unit in the name: 1e-9 counts nanoseconds and shows seconds.
  double scale = 1;
};

// A sheet holds the metrics of one thread. It is created before the thread starts and filled only
// by constructors, so that readers may iterate over `rows` while the owner counts.
class MetricSheet {
 public:
  struct Row {
    explicit Row(const MetricName& its_name) : name(its_name) {}
    MetricName name;
    Metric metric;
  };

  MetricSheet() = default;
  MetricSheet(const MetricSheet&) = delete;
  MetricSheet& operator=(const MetricSheet&) = delete;

  // The handle lives as long as the sheet.
  [[nodiscard]] Metric& add(const MetricName& name) { return rows_.emplace_back(name).metric; }
  [[nodiscard]] const std::deque<Row>& rows() const { return rows_; }

 private:
  // A deque keeps the addresses of the handles stable; a vector would not.
  std::deque<Row> rows_;
};

}  // namespace godwit
