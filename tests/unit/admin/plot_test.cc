#include "broker/admin/api/history/plot.h"

#include <gtest/gtest.h>

namespace godwit::admin {
namespace {

TEST(Plot, keeps_every_extreme_in_a_bounded_number_of_buckets) {
  constexpr std::uint64_t kCount = 100'000;
  Plot plot;
  for (std::uint64_t at = 0; at < kCount; ++at) {
    plot.add(1'000 * at, at == 777 ? -5 : 1.7e308);
  }
  std::uint64_t count = 0;
  for (const PlotBucket& one : plot.buckets()) {
    EXPECT_EQ(one.min, count <= 777 && 777 < count + one.count ? -5 : 1.7e308);
    EXPECT_TRUE(one.min <= one.mean && one.mean <= one.max);
    count += one.count;
  }
  EXPECT_EQ(count, kCount);
  EXPECT_LE(plot.buckets().size(), Plot::kBucketsMax);
  EXPECT_GT(plot.buckets().size(), Plot::kBucketsMax / 2);
}

TEST(Plot, takes_only_finite_numbers) {
  EXPECT_EQ(number_in_payload(" +21.5\r\n", ""), 21.5);
  EXPECT_EQ(number_in_payload(R"({"a.b": 1, "a": {"b": 2}})", "a.b"), 1);
  EXPECT_EQ(number_in_payload(R"({"a": [0, {"b": "2"}]})", "a.1.b"), 2);
  for (const char* payload : {"", "nan", "inf", "1e999", "21 C", "{", R"({"a": null})", "[1]"}) {
    EXPECT_EQ(number_in_payload(payload, ""), std::nullopt) << payload;
    EXPECT_EQ(number_in_payload(payload, "a"), std::nullopt) << payload;
  }
}

}  // namespace
}  // namespace godwit::admin
