// RetainedWrites is what the fronts of a node know together about RETAIN messages on their way.
//
// Thread: any.
#pragma once

#include "broker/front/common/writes/topic_ways.h"
#include "broker/front/common/writes/unstored_values.h"

namespace godwit::front {

struct RetainedWrites {
  UnstoredValues unstored;  // In a cluster.
  TopicWays ways;           // On a single node.
};

}  // namespace godwit::front
