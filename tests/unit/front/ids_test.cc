// These tests cover the numbers of slots.

#include "broker/front/common/ids.h"

#include <gtest/gtest.h>

namespace godwit::front {
namespace {

// A timer carries 31 bits of the generation. With one more bit the timer would not find its slot,
// and no session would expire after 2^31 sessions.
TEST(Generation, fits_beside_the_kind_of_a_timer) {
  EXPECT_EQ(next_generation(0), 1U);
  EXPECT_EQ(next_generation(0x7FFF'FFFFU), 0U);
  for (const std::uint32_t generation : {1U, 0x7FFF'FFFEU, 0x7FFF'FFFFU}) {
    EXPECT_EQ((next_generation(generation) << 1U | 1U) >> 1U, next_generation(generation));
  }
}

}  // namespace
}  // namespace godwit::front
