// Metric handles are plain counters that one thread writes and any thread reads.
//
// A `MetricSheet` belongs to one thread (or to one object used under one thread). Its counters are
// updated with a load and a store, never with a locked instruction, so a metric on the publish path
// costs about a nanosecond. broker/admin reads all sheets and adds up the metrics with the same
// name and labels. Client ids, topics and addresses must not be labels.
//
// Each room's `probe.h` wraps its handles in methods that are named as events.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace godwit {

enum class MetricKind : std::uint8_t { kCounter, kGauge, kHistogram };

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

// A Histogram counts durations. Only the sheet's thread writes it.
class Histogram {
 public:
  // Each bucket has the durations up to its bound. A last bucket has all longer ones.
  static constexpr std::array<std::uint32_t, 20> kBoundsMicroseconds{
      5,       10,      25,        50,        100,        250,       500,
      1'000,   2'500,   5'000,     10'000,    25'000,     50'000,    100'000,
      250'000, 500'000, 1'000'000, 2'500'000, 10'000'000, 60'000'000};
  static constexpr std::size_t kBuckets = kBoundsMicroseconds.size() + 1;

  // The totals of one histogram, or of several.
  struct Totals {
    std::array<std::uint64_t, kBuckets> counts{};
    double seconds = 0;
  };

  // `weight` is the number of events that this one stands for.
  void observe(Duration duration, std::uint32_t weight = 1) {
    duration = std::max(duration, Duration::zero());
    const auto* bound = std::ranges::lower_bound(
        kBoundsMicroseconds, duration, {},
        [](std::uint32_t one) { return Duration(std::chrono::microseconds(one)); });
    counts_[static_cast<std::size_t>(bound - kBoundsMicroseconds.begin())].add(weight);
    seconds_.store(seconds_.load(std::memory_order_relaxed) +
                       std::chrono::duration<double>(duration).count() * weight,
                   std::memory_order_relaxed);
  }
  void add_to(Totals& totals) const {
    for (std::size_t bucket = 0; bucket < kBuckets; ++bucket) {
      totals.counts[bucket] += static_cast<std::uint64_t>(counts_[bucket].read());
    }
    totals.seconds += seconds_.load(std::memory_order_relaxed);
  }

 private:
  std::array<Metric, kBuckets> counts_;
  std::atomic<double> seconds_{0};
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
  template <class Value>
  struct Named {
    explicit Named(const MetricName& its_name) : name(its_name) {}
    MetricName name;
    Value metric;
  };
  using Row = Named<Metric>;

  MetricSheet() = default;
  MetricSheet(const MetricSheet&) = delete;
  MetricSheet& operator=(const MetricSheet&) = delete;

  // The handle lives as long as the sheet.
  [[nodiscard]] Metric& add(const MetricName& name) { return rows_.emplace_back(name).metric; }
  [[nodiscard]] const std::deque<Row>& rows() const { return rows_; }
  [[nodiscard]] Histogram& add_histogram(const MetricName& name) {
    return histograms_.emplace_back(name).metric;
  }
  [[nodiscard]] const std::deque<Named<Histogram>>& histograms() const { return histograms_; }

 private:
  // A deque keeps the addresses of the handles stable; a vector would not.
  std::deque<Row> rows_;
  std::deque<Named<Histogram>> histograms_;
};

}  // namespace godwit
