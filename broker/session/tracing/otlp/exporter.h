// The Exporter takes spans from any thread, and sends them to a collector in batches. A batch that
// fails is counted and not repeated.
//
// The application owns it. A mutex guards its queue and counters.
#pragma once

#include <condition_variable>
#include <mutex>
#include <vector>

#include "base/telemetry/log.h"
#include "base/telemetry/per_second.h"
#include "base/threads/runner.h"
#include "broker/session/tracing/otlp/collector.h"
#include "broker/session/tracing/otlp/messages.h"

namespace godwit::otlp {

// A node has these counters whether it exports or not.
struct SpanCounters {
  explicit SpanCounters(MetricSheet& sheet);
  Metric& exported;
  Metric& failed;
  Metric& dropped;
};

class Exporter final : public session::SpanSink {
 public:
  static constexpr std::size_t kQueueMax = 4'096;  // A further span is dropped.

  struct Settings {
    std::string endpoint;  // This field and the next are the Collector's.
    std::string ca_pem;
    std::uint32_t spans_per_second_max = 0;
    Service service;
  };
  // The counters and the clock outlive the exporter.
  Exporter(Settings settings, const SpanCounters& counters, const Clock& clock, Log log);
  ~Exporter() override { stop(); }

  void start();
  // Sends the waiting spans, and returns after a second at most.
  void stop();

  [[nodiscard]] bool admit() override;
  void add(session::Span span) override;

 private:
  // Waits for a full batch or a second. Returns false if this batch is the last.
  [[nodiscard]] bool take(std::vector<session::Span>& batch);
  void send(const std::vector<session::Span>& batch);

  const Settings settings_;
  const Clock& clock_;
  const Log log_;
  Collector collector_;
  bool is_failing_ = false;  // Only a change is logged.

  std::mutex mutex_;  // It guards the following fields.
  std::condition_variable has_work_;
  const SpanCounters counters_;
  std::vector<session::Span> queue_;
  PerSecond rate_{settings_.spans_per_second_max};
  Instant stops_by_ = kNever;

  ThreadRunner thread_;
};

}  // namespace godwit::otlp
