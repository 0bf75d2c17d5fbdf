// What gRPC says of itself, as lines of our log instead of its own on standard error.
//
// It is also the only place where gRPC tells of a TLS handshake that failed: whoever has no
// certificate of the cluster is counted here.
//
// Owner: the application, before and after all Peers. One a process, because there is one gRPC in
// it. Thread: gRPC calls it on any; a lock guards its state, at the rate of errors.
#pragma once

#include <mutex>
#include <string_view>

#include "base/log.h"
#include "base/metrics.h"
#include "base/time.h"
#include "cluster/peer/repeat_filter.h"

namespace godwit::peer {

class GrpcLog {
 public:
  // `metrics` belongs to this object alone. The clock outlives it.
  GrpcLog(LogSink& sink, MetricSheet& metrics, const Clock& clock);
  ~GrpcLog();
  GrpcLog(const GrpcLog&) = delete;
  GrpcLog& operator=(const GrpcLog&) = delete;

  // Called by gRPC: `file` is of its source.
  void write(std::string_view file, std::string_view message);

 private:
  const Log log_;
  const Clock& clock_;
  std::mutex mutex_;
  RepeatFilter errors_;        // Guarded by mutex_.
  Metric* handshakes_failed_;  // Guarded by mutex_.
};

}  // namespace godwit::peer
