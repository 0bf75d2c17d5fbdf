// The first queue rule that matches gives a session its limits.

#include "broker/front/common/queue_rules.h"

#include <gtest/gtest.h>

#include <vector>

namespace godwit {
namespace {

TEST(QueueRules, match_exact_names_and_prefixes_in_their_order) {
  const std::vector<front::QueueRule> rules{
      {{"ann", "a"}, {1, 0}}, {{"", "a*"}, {2, 0}}, {{"", "b*c"}, {3, 0}}, {{"*", ""}, {4, 0}}};
  const auto messages_max = [&](std::string_view user, std::string_view client_id) {
    return front::queue_limits_of({{TenantId(), std::string(user)}, client_id}, rules,
                                  {.queue_messages_max = 9})
        .messages_max;
  };
  EXPECT_EQ(messages_max("ann", "a"), 1U);
  EXPECT_EQ(messages_max("anne", "a"), 2U);
  EXPECT_EQ(messages_max("ann", "ab"), 2U);
  EXPECT_EQ(messages_max("", "b*c"), 3U);
  EXPECT_EQ(messages_max("ann", "bxc"), 4U);
  EXPECT_EQ(messages_max("", "bxc"), 9U);
}

TEST(QueueRules, take_a_missing_limit_from_the_general_ones) {
  const session::SessionLimits general;
  const std::vector<front::QueueRule> rules{{{"ann", ""}, {0, 2'048}}, {{"*", ""}, {5, 0}}};
  EXPECT_EQ(
      front::queue_limits_of({{TenantId(), std::string("ann")}, "a"}, rules, general).bytes_max,
      2'048U);
  EXPECT_EQ(
      front::queue_limits_of({{TenantId(), std::string("ann")}, "a"}, rules, general).messages_max,
      general.queue_messages_max);
  EXPECT_EQ(
      front::queue_limits_of({{TenantId(), std::string("bob")}, "a"}, rules, general).bytes_max,
      general.queue_bytes_max);
}

}  // namespace
}  // namespace godwit
