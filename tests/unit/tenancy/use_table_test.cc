#include "broker/tenancy/use_table.h"

#include <gtest/gtest.h>

namespace godwit::tenancy {
namespace {

bool any_node(NodeId /*node*/) { return true; }

TEST(ShareOfRate, is_what_others_leave_but_no_less_than_an_equal_part) {
  EXPECT_EQ(share_of(900, {}), 900U);
  EXPECT_EQ(share_of(900, {0, 100}), 800U);
  EXPECT_EQ(share_of(900, {Use::kMore, 100}), 400U);
  EXPECT_EQ(share_of(900, {Use::kMore, 800}), 300U);
  EXPECT_EQ(share_of(1, {Use::kMore, Use::kMore}), 1U);
}

TEST(UseTable, reports_only_what_has_changed) {
  UseTable one;
  UseTable other;
  one.set(NodeId(1), "a", {1, 2, 3, Use::kMore});
  one.set(NodeId(1), "b", {1});
  one.set(NodeId(2), "a", {9});
  other.take(one.report(0, any_node), NodeId(2));
  EXPECT_EQ(other.of_others("a", NodeId(3)), (std::vector<Use>{{1, 2, 3, Use::kMore}}));
  EXPECT_EQ(other.take_changed(), (std::set<std::string>{"a", "b"}));
  const std::uint64_t heard = one.version();
  one.set(NodeId(1), "b", {1});
  EXPECT_EQ(one.report(heard, any_node), "");
  one.end_if([](NodeId node, const std::string& name) { return node == NodeId(1) && name == "b"; });
  EXPECT_EQ(one.report(heard, any_node), "b 1 0 0 0 0;");
}

TEST(UseTable, forgets_an_ended_use_after_all_have_heard_of_it) {
  UseTable table;
  table.set(NodeId(1), "a", {1});
  table.set(NodeId(1), "b", {1});
  table.set(NodeId(1), "a", {});
  for (std::uint32_t tick = 0; tick < UseTable::kEndedTicks; ++tick) {
    table.tick();
  }
  EXPECT_EQ(table.report(0, any_node), "b 1 1 0 0 0;a 1 0 0 0 0;");
  table.tick();
  EXPECT_EQ(table.report(0, any_node), "b 1 1 0 0 0;");
}

TEST(UseTable, stops_at_a_malformed_line) {
  for (const char* line :
       {"a 1 1 1 1", "a/b 1 1 1 1 1", "a x 1 1 1 1", "a 1 4294967296 1 1 1", ""}) {
    UseTable table;
    table.take(std::string(line) + ";b 1 1 1 1 1;", NodeId(2));
    EXPECT_EQ(table.version(), 0U) << line;
  }
}

}  // namespace
}  // namespace godwit::tenancy
