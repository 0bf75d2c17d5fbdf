#include "broker/node/status/span_export.h"

#include <unistd.h>

#include <array>
#include <climits>

#include "base/os/version.h"
#include "broker/config/cluster_plan.h"

namespace godwit::node {
namespace {

std::string name_of_machine() {
  std::array<char, HOST_NAME_MAX + 1> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

}  // namespace

SpanExport::SpanExport(const config::Config& config, const std::string& ca_pem, const Clock& clock,
                       ProcessLog& log) {
  const otlp::SpanCounters counters(metrics_);
  const config::TracingConfig& tracing = config.tracing;
  if (tracing.endpoint.empty()) {
    return;
  }
  const bool is_alone = config::plan_of(config.cluster).is_alone();
  if (is_alone) {
    grpc_log_.emplace(log.of(LogRoom::kAdmin), grpc_metrics_, clock);
  }
  exporter_.emplace(otlp::Exporter::Settings{tracing.endpoint,
                                             ca_pem,
                                             tracing.spans_per_second_max,
                                             {tracing.service_name, std::string(os::kVersion),
                                              is_alone ? name_of_machine() : config.cluster.self}},
                    counters, clock, Log(log.of(LogRoom::kAdmin)));
}

void SpanExport::start() {
  if (exporter_) {
    exporter_->start();
  }
}

void SpanExport::stop() {
  if (exporter_) {
    exporter_->stop();
  }
}

}  // namespace godwit::node
