#include "broker/session/tracing/otlp/exporter.h"

#include <chrono>
#include <utility>

namespace godwit::otlp {
namespace {

constexpr std::size_t kBatchSpans = 512;
constexpr Duration kOneSecond = std::chrono::seconds(1);

Metric& add_span_counter(MetricSheet& sheet, std::string_view outcome) {
  return sheet.add({MetricKind::kCounter, "godwit_spans_total",
                    "Spans for OpenTelemetry, by their outcome.", "outcome", outcome});
}

}  // namespace

SpanCounters::SpanCounters(MetricSheet& sheet)
    : exported(add_span_counter(sheet, "exported")),
      failed(add_span_counter(sheet, "failed")),
      dropped(add_span_counter(sheet, "dropped")) {}

Exporter::Exporter(Settings settings, const SpanCounters& counters, const Clock& clock, Log log)
    : settings_(std::move(settings)),
      clock_(clock),
      log_(std::move(log)),
      collector_(settings_.endpoint, settings_.ca_pem),
      counters_(counters) {}

void Exporter::start() {
  thread_.start("otlp", [this] {
    for (bool goes_on = true; goes_on;) {
      std::vector<session::Span> batch;
      goes_on = take(batch);
      if (!batch.empty()) {
        send(batch);
      }
    }
  });
}

void Exporter::stop() {
  {
    const std::lock_guard lock(mutex_);
    stops_by_ = clock_.now() + kOneSecond;
  }
  has_work_.notify_one();
  thread_.join();
}

bool Exporter::admit() {
  const Instant now = clock_.now();
  const std::lock_guard lock(mutex_);
  const bool has_room = rate_.admit(now);
  counters_.dropped.add(has_room ? 0 : 1);
  return has_room;
}

void Exporter::add(session::Span span) {
  const std::lock_guard lock(mutex_);
  if (queue_.size() >= kQueueMax) {
    counters_.dropped.increment();
    return;
  }
  queue_.push_back(std::move(span));
  if (queue_.size() == kBatchSpans) {
    has_work_.notify_one();
  }
}

bool Exporter::take(std::vector<session::Span>& batch) {
  std::unique_lock lock(mutex_);
  has_work_.wait_for(lock, kOneSecond,
                     [&] { return stops_by_ != kNever || queue_.size() >= kBatchSpans; });
  batch.swap(queue_);
  return stops_by_ == kNever;
}

void Exporter::send(const std::vector<session::Span>& batch) {
  const Duration origin =
      std::chrono::system_clock::now().time_since_epoch() - clock_.now().time_since_epoch();
  const auto response = collector_.send(write_request(settings_.service, batch, origin), [&] {
    const std::lock_guard lock(mutex_);
    return clock_.now() >= stops_by_;
  });
  const Rejection rejection = response ? read_response(*response, batch.size())
                                       : Rejection{batch.size(), response.error().text};
  const bool has_failed = rejection.spans > 0;
  if (std::exchange(is_failing_, has_failed) != has_failed) {
    if (has_failed) {
      log_.warn("span_export_failed",
                {{"endpoint", settings_.endpoint}, {"detail", rejection.why}});
    } else {
      log_.info("span_export_works", {{"endpoint", settings_.endpoint}});
    }
  }
  const std::lock_guard lock(mutex_);
  counters_.failed.add(static_cast<std::int64_t>(rejection.spans));
  counters_.exported.add(static_cast<std::int64_t>(batch.size() - rejection.spans));
}

}  // namespace godwit::otlp
