// Counts the events between the shard servers of different nodes. The metrics are described in
// docs/operations/metrics.md.
//
// Thread: any peer thread. A mutex lets one write at a time.
#pragma once

#include <mutex>

#include "base/telemetry/metrics.h"

namespace godwit::transport {

class Probe {
 public:
  explicit Probe(MetricSheet& sheet);

  void peer_batch_received() { count(*peer_batches_); }
  void was_unreadable() { count(*unreadable_); }
  void refused_from_edge() { count(*refused_from_edges_); }

 private:
  void count(Metric& metric) {
    const std::lock_guard lock(mutex_);
    metric.increment();
  }

  std::mutex mutex_;
  Metric* peer_batches_;
  Metric* unreadable_;
  Metric* refused_from_edges_;
};

}  // namespace godwit::transport
