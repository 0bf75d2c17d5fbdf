// A Record holds what outlasts a reload of an authenticator: its counters, the health of its
// server, and the text that it keeps.
//
// The chain owns it. Thread: any.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/login/authenticator.h"

namespace godwit::chain {

class Record {
 public:
  // With an empty directory, the text is kept in memory only.
  Record(std::string name, const std::string& directory, const Log& log);

  [[nodiscard]] const Log& log() const { return log_; }
  void count(login::Outcome outcome) { ++outcomes_.at(static_cast<std::size_t>(outcome)); }
  void count_cached() { ++cached_; }
  void add_metrics(std::size_t waiting, MetricSheet& sheet) const;
  // A changed authenticator counts as up until it reports a fault.
  void forget_fault() { is_up_ = true; }

  // See login::Desk.
  void report(std::string_view fault);
  void keep(std::string_view text);
  [[nodiscard]] std::string kept();

 private:
  using Counter = std::atomic<std::int64_t>;

  const std::string name_;
  const std::string path_;
  const Log log_;
  std::array<Counter, 4> outcomes_{};
  Counter cached_ = 0;
  Counter requests_ = 0;
  Counter failures_ = 0;
  std::atomic<bool> is_up_ = true;

  // After a reload, the threads of the old and the new authenticator overlap.
  std::mutex mutex_;
  std::optional<std::string> kept_;  // Guarded by mutex_.
  bool is_written_ = true;           // Guarded by mutex_.
};

}  // namespace godwit::chain
