// The log of the process: one logfmt line per event, with time (UTC, milliseconds) and level.
//
//   time=2026-01-31T12:00:00.123Z level=info event=ready version=0.1.0
//
// Lines that a client can cause are limited per event name to kRatePerSecond after a burst of
// kBurst. Suppressed lines are reported once a second: `event=suppressed name=… count=…`.
//
// Thread: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/app/node/process/log_output.h"
#include "broker/app/system/clocks.h"

namespace godwit::app {

class LogfmtSink final : public LogSink {
 public:
  static constexpr std::int64_t kRatePerSecond = 10;
  static constexpr std::int64_t kBurst = 50;
  // Event names are literals, so this limit is never reached. Further names would share one bucket.
  static constexpr std::size_t kNamesMax = 1024;

  // `output` and both clocks outlive the sink.
  LogfmtSink(LogOutput& output, const Clock& clock, const WallClock& wall_clock, LogLevel level)
      : output_(&output), clock_(&clock), wall_clock_(&wall_clock), level_(level) {}

  void write(LogLevel level, std::string_view line, std::string_view event,
             bool rate_limited) override;
  [[nodiscard]] LogLevel level() const override { return level_.load(std::memory_order_relaxed); }
  void set_level(LogLevel level) { level_.store(level, std::memory_order_relaxed); }

  // Reports suppressed lines if a second has passed. It runs once a second and in every `write`.
  void report_suppressed();

 private:
  // Each event name has one token bucket.
  struct Bucket {
    Instant counted_until;
    std::int64_t tokens = kBurst;
    std::int64_t suppressed = 0;
  };

  [[nodiscard]] bool admit(std::string_view event, Instant now);
  void report_suppressed_locked(Instant now);
  void emit(LogLevel level, std::string_view line);

  LogOutput* const output_;
  const Clock* const clock_;
  const WallClock* const wall_clock_;
  std::atomic<LogLevel> level_;

  // A line is written under the lock: lines stay whole, and the wait for the output is bounded.
  std::mutex mutex_;
  std::map<std::string, Bucket, std::less<>> buckets_;  // Guarded by mutex_.
  Instant next_report_{};                               // Guarded by mutex_.
  std::int64_t suppressed_ = 0;                         // Guarded by mutex_. Sum over all buckets.
  std::int64_t lost_ = 0;  // Guarded by mutex_. Lines that the output dropped.
};

// Formats a time as "2026-01-31T12:00:00.123Z".
[[nodiscard]] std::string utc_text(std::chrono::system_clock::time_point time);

}  // namespace godwit::app
