// Several tests of the room use these values.
#pragma once

#include <cstdint>
#include "broker/routing/topic_index.h"

namespace godwit::routing {

inline constexpr TenantId kTenant{0};

inline constexpr HashKey kKey{0x0123456789ABCDEF, 0xFEDCBA9876543210};

inline SubscriptionBits bits_of(std::uint8_t qos) {
  SubscriptionBits bits;
  bits.qos = qos & 3U;
  return bits;
}

}  // namespace godwit::routing
