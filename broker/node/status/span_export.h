// SpanExport holds the exporter of spans, if `tracing.endpoint` names a collector.
//
// The node owns it, and stops it after the I/O threads.
#pragma once

#include <optional>

#include "broker/config/config.h"
#include "broker/node/process/log_sink.h"
#include "broker/session/tracing/otlp/exporter.h"
#include "cluster/peer/support/grpc_log.h"

namespace godwit::node {

class SpanExport {
 public:
  SpanExport(const config::Config& config, const std::string& ca_pem, const Clock& clock,
             ProcessLog& log);

  // Returns null if there is no collector.
  [[nodiscard]] session::SpanSink* sink() { return exporter_ ? &*exporter_ : nullptr; }
  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }
  void start();
  void stop();

 private:
  MetricSheet metrics_;
  MetricSheet grpc_metrics_;               // These are not served.
  std::optional<peer::GrpcLog> grpc_log_;  // In a cluster, the streams between nodes have it.
  std::optional<otlp::Exporter> exporter_;
};

}  // namespace godwit::node
