#include "base/encoding/whole_number.h"

#include <gtest/gtest.h>

namespace godwit {
namespace {

TEST(WholeNumber, takes_only_a_number_that_fits_and_nothing_beside_it) {
  EXPECT_EQ(whole_number("007"), 7U);
  EXPECT_EQ(whole_number<std::uint16_t>("fFFf", 16), 65'535U);
  EXPECT_EQ(whole_number<int>("-1"), -1);
  for (const std::string_view text : {"", "65536", "-1", "+1", " 1", "1 ", "1.0", "0x1"}) {
    EXPECT_EQ(whole_number<std::uint16_t>(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace godwit
