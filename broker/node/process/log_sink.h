// The log of the process: one line per event, with time (UTC, milliseconds) and level. A line is
// logfmt, or a JSON object with the same keys. Each room writes to a sink with a level of its own.
//
//   time=2026-01-31T12:00:00.123Z level=info event=ready version=0.1.0
//
// Lines that a client can cause are limited per event name to kRatePerSecond after a burst of
// kBurst. Suppressed lines are reported once a second: `event=suppressed name=… count=…`.
//
// Thread: any.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "base/os/clocks.h"
#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/config/config.h"
#include "broker/node/process/log_output.h"

namespace godwit::node {

// The order is that of admin::kLogRooms. The audit has no name there, and keeps the level info.
enum class LogRoom : std::uint8_t {
  kApp,
  kAccess,
  kAdmin,
  kFront,
  kNet,
  kPeer,
  kShards,
  kStorage,
  kAudit
};

inline constexpr std::array<std::string_view, 6> kLogLevelNames{"trace", "debug", "info",
                                                                "warn",  "error", "off"};

// As a sink, this is the room kApp.
class ProcessLog final : public LogSink {
 public:
  static constexpr std::int64_t kRatePerSecond = 10;
  static constexpr std::int64_t kBurst = 50;
  // Event names are literals, so this limit is never reached. Further names would share one bucket.
  static constexpr std::size_t kNamesMax = 1024;

  // `output` and both clocks outlive the sink.
  ProcessLog(LogOutput& output, const Clock& clock, const os::WallClock& wall_clock,
             LogLevel level);

  void write(LogLevel level, std::string_view line, std::string_view event,
             bool rate_limited) override;
  [[nodiscard]] LogLevel level() const override { return rooms_.front().level(); }
  [[nodiscard]] LogSink& of(LogRoom room) { return rooms_.at(static_cast<std::size_t>(room)); }
  // Sets the level of all rooms, or of one.
  void set_level(LogLevel level);
  void set_level(LogRoom room, LogLevel level);
  void set_format(config::LogFormat format) { format_ = format; }

  // Reports suppressed lines if a second has passed. It runs once a second and in every `write`.
  void report_suppressed();

 private:
  struct Room final : LogSink {
    void write(LogLevel its_level, std::string_view line, std::string_view event,
               bool rate_limited) override {
      log->write(its_level, line, event, rate_limited);
    }
    [[nodiscard]] LogLevel level() const override { return least.load(std::memory_order_relaxed); }
    ProcessLog* log = nullptr;
    std::atomic<LogLevel> least = LogLevel::kInfo;
  };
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
  const os::WallClock* const wall_clock_;
  std::array<Room, static_cast<std::size_t>(LogRoom::kAudit) + 1> rooms_;
  std::atomic<config::LogFormat> format_ = config::LogFormat::kLogfmt;

  // A line is written under the lock: lines stay whole, and the wait for the output is bounded.
  std::mutex mutex_;
  std::map<std::string, Bucket, std::less<>> buckets_;  // Guarded by mutex_.
  Instant next_report_{};                               // Guarded by mutex_.
  std::int64_t suppressed_ = 0;                         // Guarded by mutex_. Sum over all buckets.
  std::int64_t lost_ = 0;  // Guarded by mutex_. Lines that the output dropped.
};

// Formats a time as "2026-01-31T12:00:00.123Z".
[[nodiscard]] std::string utc_text(std::chrono::system_clock::time_point time);

}  // namespace godwit::node
