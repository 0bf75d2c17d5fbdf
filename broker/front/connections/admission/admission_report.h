// Reports in metrics and in the log how many clients wait for admission, for how long and why. The
// metrics are described in docs/operations/metrics.md.
//
// Thread: the front's.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/front/connections/admission/admission_window.h"

namespace godwit::front {

class AdmissionReport {
 public:
  // `log` must outlive this object.
  AdmissionReport(MetricSheet& sheet, const Log& log);

  void waiting(std::size_t count) { waiting_->set(static_cast<std::int64_t>(count)); }
  void window_is(std::size_t sessions) { window_->set(static_cast<std::int64_t>(sessions)); }
  void admitted(Duration waited);
  void refused() { refused_->increment(); }
  void abandoned() { abandoned_->increment(); }
  void overdue(std::size_t count) { overdue_->add(static_cast<std::int64_t>(count)); }

  // These two functions write to the log: periodically during a long wait, and once when it ends.
  void first_waits(Duration waited, const AdmissionWindow& window, Instant now);
  void nobody_waits();

 private:
  struct Counts {
    std::int64_t admitted = 0;
    std::int64_t refused = 0;
    std::int64_t overdue = 0;
  };
  [[nodiscard]] Counts counts() const;

  const Log* log_;
  Metric* waiting_;
  Metric* window_;
  Metric* admitted_;
  Metric* waited_nanoseconds_;
  Metric* refused_;
  Metric* abandoned_;
  Metric* overdue_;

  bool is_queued_ = false;
  bool has_logged_ = false;  // The current queue has been logged.
  Counts at_begin_;
  Counts at_last_line_;
  Instant last_line_;  // Time of the last log line; before the first, the start of the queue.
  Duration longest_{};
};

}  // namespace godwit::front
