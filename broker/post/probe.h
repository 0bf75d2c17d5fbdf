// Counts the events between the shard servers of different nodes. The metrics are described in
// docs/operations/metrics.md.
//
// Thread: the peer thread.
#pragma once

#include "base/metrics.h"

namespace godwit::post {

class Probe {
 public:
  explicit Probe(MetricSheet& sheet);

  void letter_came() { letters_->increment(); }
  void was_unreadable() { unreadable_->increment(); }

 private:
  Metric* letters_;
  Metric* unreadable_;
};

}  // namespace godwit::post
