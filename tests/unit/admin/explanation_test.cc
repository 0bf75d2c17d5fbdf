#include "broker/admin/api/routes/explanation.h"

#include <gtest/gtest.h>

namespace godwit::admin {
namespace {

// tests/clients/admin/test_admin_explain.py causes all other reasons in a real broker.
TEST(Explanation, names_overtaken_messages_unless_the_client_itself_publishes) {
  Situation situation{
      .message = {mqtt::TopicName::from_checked("a"), mqtt::Qos::kAtMostOnce, false, 1}};
  LookReply& fronts = situation.client.fronts;
  fronts.connection.emplace().unsent_bytes_max = 1;
  fronts.in_front.emplace().subscriptions.emplace_back().filter = "a";
  fronts.in_front->may_see = true;
  EXPECT_EQ(explain(situation).reason, "connected");
  fronts.link_drops.overtaken = true;
  EXPECT_EQ(explain(situation).reason, "overtaken");
  situation.is_own_message = true;
  EXPECT_EQ(explain(situation).reason, "connected");
}

}  // namespace
}  // namespace godwit::admin
