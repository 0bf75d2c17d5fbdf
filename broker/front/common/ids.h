// These types number the connections of a front.
#pragma once

#include <cstdint>

#include "base/ids.h"

namespace godwit::front {

// A ConnectionIndex is a slot of one front. The slot is reused after its connection has gone.
struct ConnectionIndexTag;
using ConnectionIndex = StrongId<ConnectionIndexTag, std::uint32_t>;

// A ConnectionId identifies one connection on its thread, even after the slot is reused. The slot
// then has another generation, so a late reply does not reach the wrong connection.
struct ConnectionId {
  ConnectionIndex index;
  std::uint32_t generation = 0;
  // NOLINTNEXTLINE(modernize-use-nullptr): as in StrongId.
  friend auto operator<=>(const ConnectionId&, const ConnectionId&) = default;
};

}  // namespace godwit::front
