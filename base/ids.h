// Defines the ids that several rooms share. An id that only one room uses is defined in that room.
#pragma once

#include <cstdint>

#include "base/strong_id.h"

namespace godwit {

// A tenant has its own client ids, topics and rules. There is one today, number 0; the id is in
// every key and every call because it cannot be added later (P-17).
struct TenantIdTag;
using TenantId = StrongId<TenantIdTag, std::uint32_t>;

// ThreadIndex numbers the I/O threads of this process, from 0.
struct ThreadIndexTag;
using ThreadIndex = StrongId<ThreadIndexTag, std::uint16_t>;

// NodeId names a broker node of the cluster, and ShardId a shard of the cluster's state. They are
// defined here because destinations already use them.
struct NodeIdTag;
using NodeId = StrongId<NodeIdTag, std::uint64_t>;
struct ShardIdTag;
using ShardId = StrongId<ShardIdTag, std::uint16_t>;

// FilterId is the number of a subscribed topic filter in the topic index of one I/O thread; 0 means
// none. It is defined here because a session stores its subscriptions by these numbers and never
// sees an index.
struct FilterIdTag;
using FilterId = StrongId<FilterIdTag, std::uint32_t>;

}  // namespace godwit
