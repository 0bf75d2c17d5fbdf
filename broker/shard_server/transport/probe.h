// Counts the events between the shard servers of different nodes. The metrics are described in
// docs/operations/metrics.md.
//
// Thread: the peer thread.
#pragma once

#include "base/telemetry/metrics.h"

namespace godwit::transport {

class Probe {
 public:
  explicit Probe(MetricSheet& sheet);

  void peer_batch_received() { peer_batches_->increment(); }
  void was_unreadable() { unreadable_->increment(); }
  void refused_from_edge() { refused_from_edges_->increment(); }

 private:
  Metric* peer_batches_;
  Metric* unreadable_;
  Metric* refused_from_edges_;
};

}  // namespace godwit::transport
