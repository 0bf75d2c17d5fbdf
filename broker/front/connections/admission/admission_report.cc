#include "broker/front/connections/admission/admission_report.h"

#include <algorithm>
#include <string>
#include <utility>

namespace godwit::front {
namespace {

// A shorter wait is not worth a line in the log.
constexpr Duration kNoticeableWait = std::chrono::seconds(1);
constexpr Duration kQueueLineInterval = std::chrono::seconds(5);

std::string whole_milliseconds(Duration duration) {
  return std::to_string(duration / std::chrono::milliseconds(1));
}

}  // namespace

AdmissionReport::AdmissionReport(MetricSheet& sheet, const Log& log)
    : log_(&log),
      waiting_(&sheet.add({MetricKind::kGauge, "godwit_admission_waiting",
                           "Clients that wait for their turn to open a session."})),
      window_(&sheet.add({MetricKind::kGauge, "godwit_admission_window",
                          "Sessions that may be opened at the same time."})),
      admitted_(&sheet.add({MetricKind::kCounter, "godwit_admission_queued_total",
                            "Clients that were admitted after they had waited."})),
      waited_nanoseconds_(&sheet.add({.kind = MetricKind::kCounter,
                                      .name = "godwit_admission_wait_seconds_total",
                                      .help = "Time that admitted clients had waited.",
                                      .scale = 1e-9})),
      refused_(&sheet.add({MetricKind::kCounter, "godwit_admission_refused_total",
                           "Clients refused because they would give up before their turn."})),
      abandoned_(&sheet.add({MetricKind::kCounter, "godwit_admission_abandoned_total",
                             "Clients that hung up while they waited for their turn."})),
      overdue_(&sheet.add({MetricKind::kCounter, "godwit_admission_overdue_total",
                           "Sessions that took so long to open that others went ahead."})) {
  window_is(AdmissionWindow::kFirstSessions);
}

void AdmissionReport::admitted(Duration waited) {
  admitted_->increment();
  waited_nanoseconds_->add(waited.count());
}

AdmissionReport::Counts AdmissionReport::counts() const {
  return {admitted_->read(), refused_->read(), overdue_->read()};
}

void AdmissionReport::first_waits(Duration waited, const AdmissionWindow& window, Instant now) {
  if (!std::exchange(is_queued_, true)) {
    at_begin_ = at_last_line_ = counts();
    last_line_ = now - waited;
    longest_ = {};
  }
  longest_ = std::max(longest_, waited);
  if (waited < kNoticeableWait || (has_logged_ && now < last_line_ + kQueueLineInterval)) {
    return;
  }
  has_logged_ = true;
  const Counts before = std::exchange(at_last_line_, counts());
  const std::int64_t admitted = at_last_line_.admitted - before.admitted;
  const Duration time = std::max(kNoticeableWait, now - std::exchange(last_line_, now));
  const char* limit = 2 * (at_last_line_.overdue - before.overdue) > admitted ? "unanswered"
                      : window.messages_a_session() >= 8                      ? "messages"
                                                                              : "commits";
  log_->info("clients_waiting",
             {{"waiting", std::to_string(waiting_->read())},
              {"waited_ms", whole_milliseconds(waited)},
              {"admitted_per_second", std::to_string(std::chrono::seconds(admitted) / time)},
              {"open_ms", whole_milliseconds(window.latency())},
              {"limited_by", limit}});
}

void AdmissionReport::nobody_waits() {
  is_queued_ = false;
  if (std::exchange(has_logged_, false)) {
    log_->info("clients_admitted",
               {{"admitted", std::to_string(admitted_->read() - at_begin_.admitted)},
                {"refused", std::to_string(refused_->read() - at_begin_.refused)},
                {"longest_wait_ms", whole_milliseconds(longest_)}});
  }
}

}  // namespace godwit::front
