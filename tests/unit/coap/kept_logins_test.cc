#include "broker/gateway/coap/common/kept_logins.h"

#include <gtest/gtest.h>

namespace godwit::coap {
namespace {

TEST(KeptLogins, give_way_in_the_order_of_their_last_use) {
  MetricSheet sheet;
  Metric& dropped = sheet.add({MetricKind::kCounter, "godwit_coap_logins_dropped_total", "Test."});
  KeptLogins logins({1, 2}, 25'000, dropped);
  const auto keep = [&](char letter) { return logins.keep({7, "", std::string(10'000, letter)}); };
  const std::string first = keep('a');
  const std::string second = keep('b');
  EXPECT_EQ(keep('b'), second);
  EXPECT_NE(logins.find(first, 7), nullptr);
  const std::string third = keep('c');
  EXPECT_EQ(logins.find(second, 7), nullptr);
  EXPECT_NE(logins.find(first, 7), nullptr);
  EXPECT_NE(logins.find(third, 7), nullptr);
  EXPECT_EQ(dropped.read(), 1);
}

}  // namespace
}  // namespace godwit::coap
