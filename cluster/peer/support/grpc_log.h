// Writes gRPC's error messages to our log instead of standard error.
//
// gRPC reports a failed TLS handshake only in its log, so this class also counts the connections
// that have no certificate of the cluster.
//
// The application owns this object, which outlives all Peers. A process has only one, because
// gRPC's log is global. gRPC calls it on any thread; a lock guards its state and is taken only for
// errors.
#pragma once

#include <mutex>
#include <string_view>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "cluster/peer/support/repeat_filter.h"

namespace godwit::peer {

class GrpcLog {
 public:
  // Only this object uses `metrics`. The clock outlives the object.
  GrpcLog(LogSink& sink, MetricSheet& metrics, const Clock& clock);
  ~GrpcLog();
  GrpcLog(const GrpcLog&) = delete;
  GrpcLog& operator=(const GrpcLog&) = delete;

  // gRPC calls this; `file` is the gRPC source file that logs the message.
  void write(std::string_view file, std::string_view message);

 private:
  const Log log_;
  const Clock& clock_;
  std::mutex mutex_;
  RepeatFilter errors_;        // Guarded by mutex_.
  Metric* handshakes_failed_;  // Guarded by mutex_.
};

}  // namespace godwit::peer
