#include "broker/login/chain/record.h"

#include <utility>

#include "base/os/file.h"

namespace godwit::chain {

Record::Record(std::string name, const std::string& directory, const Log& log)
    : name_(std::move(name)),
      path_(directory.empty() ? "" : directory + "/authenticator-" + name_ + ".keys"),
      log_(log.with("authenticator", name_)) {}

void Record::report(std::string_view fault) {
  const bool is_first = ++requests_ == 1;
  const bool was_up = is_up_.exchange(fault.empty());
  if (!fault.empty()) {
    ++failures_;
    log_.client_event(LogLevel::kWarn, "authenticator_failed", {{"cause", fault}});
  } else if (is_first || !was_up) {
    log_.client_event(LogLevel::kInfo, "authenticator_ready");
  }
}

void Record::keep(std::string_view text) {
  const std::lock_guard lock(mutex_);
  if ((std::exchange(kept_, text) == text && is_written_) || path_.empty()) {
    return;
  }
  const std::string draft = path_ + ".new";
  auto written = os::write_file(draft, text);
  if (written) {
    written = os::rename_file(draft, path_);
  }
  is_written_ = written.has_value();
  if (!written) {
    log_.warn("authenticator_keys_not_kept", {{"cause", written.error().text}});
  }
}

std::string Record::kept() {
  constexpr std::size_t kBytesMax = std::size_t{4} << 20U;
  const std::lock_guard lock(mutex_);
  if (!kept_) {
    kept_ = path_.empty() ? "" : os::read_file(path_, kBytesMax).value_or("");
  }
  return *kept_;
}

void Record::add_metrics(std::size_t waiting, MetricSheet& sheet) const {
  const auto counter = [&](std::string_view metric, std::string_view help, const Counter& value) {
    sheet.add({MetricKind::kCounter, metric, help, "authenticator", name_}).set(value);
  };
  const auto gauge = [&](std::string_view metric, std::string_view help, auto value) {
    sheet.add({MetricKind::kGauge, metric, help, "authenticator", name_})
        .set(static_cast<std::int64_t>(value));
  };
  const auto& [accepted, refused, passed, unavailable] = outcomes_;
  counter("godwit_logins_accepted_total", "Logins that the authenticator accepted.", accepted);
  counter("godwit_logins_refused_total", "Logins that the authenticator refused.", refused);
  counter("godwit_logins_passed_total", "Logins that it passed on as not its own.", passed);
  counter("godwit_logins_unavailable_total", "Logins that it could not decide.", unavailable);
  counter("godwit_logins_cached_total", "Logins that its cache answered.", cached_);
  counter("godwit_authenticator_requests_total", "Requests to its server.", requests_);
  counter("godwit_authenticator_failures_total", "Requests to its server that failed.", failures_);
  gauge("godwit_authenticator_up", "0 if the last request to its server failed.", is_up_.load());
  gauge("godwit_authenticator_waiting_logins", "Logins in its queue.", waiting);
}

}  // namespace godwit::chain
