// An edge node holds connections and no replica. Its id shows that, also where no list of members
// is at hand: in a log, on a stream, or after the node has gone.
#pragma once

#include <cstdint>

#include "base/ids.h"

namespace godwit {

inline constexpr NodeId kFirstEdgeNode{1'000'001};

[[nodiscard]] constexpr bool is_edge(NodeId node) {
  return node >= kFirstEdgeNode && node.value() <= UINT32_MAX;
}

}  // namespace godwit
