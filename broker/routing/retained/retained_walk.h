// walk_step() finds the position of the next topic that a filter can match (topic_order.h).
//
// So `a/+/c` over a million retained messages reads a few entries per child of `a` instead of all
// entries. The function is pure and allocates only the target text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/mqtt/text/topic.h"

namespace godwit::routing {

enum class WalkStep : std::uint8_t {
  kTake,          // The topic matches. Continue with the next topic.
  kSeek,          // No topic matches from this one until just before `target`.
  kLeaveSubtree,  // No topic matches from this one through the last one under `target`.
  kEnd,           // Neither this topic nor any later topic matches.
};

// Writes `target` only for kSeek and kLeaveSubtree, and reuses its storage.
[[nodiscard]] WalkStep walk_step(mqtt::TopicFilter filter, mqtt::TopicName topic,
                                 std::string& target);

}  // namespace godwit::routing
