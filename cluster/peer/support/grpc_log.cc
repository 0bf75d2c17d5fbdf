#include "cluster/peer/support/grpc_log.h"

#include <grpc/support/log.h>

#include <atomic>
#include <cstdlib>
#include <string>

#include "base/check.h"

namespace godwit::peer {
namespace {

// gRPC takes a log function without a context argument, so the object has to be global.
std::atomic<GrpcLog*> current;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

void write_line(gpr_log_func_args* line) {
  if (GrpcLog* log = current.load(); log != nullptr && line->severity == GPR_LOG_SEVERITY_ERROR) {
    log->write(line->file, line->message);
  }
}

}  // namespace

GrpcLog::GrpcLog(LogSink& sink, MetricSheet& metrics, const Clock& clock)
    : log_(sink),
      clock_(clock),
      handshakes_failed_(&metrics.add({MetricKind::kCounter, "godwit_peer_handshakes_failed_total",
                                       "TLS handshakes between nodes that failed."})) {
  CHECK(current.exchange(this) == nullptr);
  gpr_set_log_function(write_line);
}

GrpcLog::~GrpcLog() {
  gpr_set_log_function(nullptr);
  current = nullptr;
}

void GrpcLog::write(std::string_view file, std::string_view message) {
  std::unique_lock lock(mutex_);
  if (file.ends_with("ssl_transport_security.cc")) {
    handshakes_failed_->increment();
  }
  const auto count = errors_.admit(without_digits(message), clock_.now());
  lock.unlock();
  if (count) {
    log_.client_event(LogLevel::kWarn, "grpc_error",
                      {{"what", message}, {"count", std::to_string(*count)}});
  }
  if (file.ends_with("tcp_server_posix.cc") && message.starts_with("Failed accept")) {
    // This version of gRPC stops listening after a failed accept (grpc/grpc 33656), so no other
    // node could connect again.
    log_.error("cluster_port_lost", {{"what", message}});
    std::_Exit(EXIT_FAILURE);
  }
}

}  // namespace godwit::peer
