#include "broker/admin/json.h"
#include "broker/admin/agent/json_values.h"

#include <gtest/gtest.h>

#include <string>

namespace godwit::admin {
namespace {

std::string times(std::size_t count, std::string_view text) {
  std::string all;
  for (std::size_t done = 0; done < count; ++done) {
    all += text;
  }
  return all;
}

TEST(ParseJson, bounds_depth_members_and_values) {
  EXPECT_TRUE(parse_json(times(16, "[") + times(16, "]")));
  EXPECT_FALSE(parse_json(times(17, "[") + times(17, "]")));
  EXPECT_TRUE(parse_json('{' + times(255, R"("a":{"b":1},)") + R"("a":1})"));
  EXPECT_FALSE(parse_json('{' + times(256, R"("a":{"b":1},)") + R"("a":1})"));
  EXPECT_TRUE(parse_json('[' + times(199'999, "{},") + "{}]"));
  EXPECT_FALSE(parse_json('[' + times(200'000, "{},") + "{}]"));
}

TEST(ParseJson, counts_nothing_inside_a_string_and_everything_after_it) {
  EXPECT_TRUE(parse_json(R"(["\")" + times(300, "[{:") + R"("])"));
  EXPECT_FALSE(parse_json(R"(["\\",)" + times(16, "[") + times(17, "]")));
  EXPECT_FALSE(parse_json("]]}"));
}

}  // namespace
}  // namespace godwit::admin
