// A Tally counts what one connector has done on this node. The connector's thread writes it, and
// any thread may read it.
#pragma once

#include "base/telemetry/metrics.h"

namespace godwit::connector {

struct Tally {
  Metric delivered;
  Metric received;
  Metric rejected;
  Metric failures;
  Metric filtered;
  Metric lag;
  // These count the messages of QoS 0 that are not queued. Each ends in one of the other three.
  Metric qos0;
  Metric qos0_delivered;
  Metric qos0_filtered;
  Metric qos0_dropped;
  Metric skipped;  // The queue has passed over so many sequences.
};

}  // namespace godwit::connector
