// Every message that maximum_packet_size allows arrives at QoS 1 and 2.

#include <gtest/gtest.h>

#include <string>

#include "tests/unit/front/deployments.h"

namespace godwit {
namespace {

class LargeMessage : public Deployed {};

TEST_P(LargeMessage, waits_for_an_absent_client) {
  start({.limits = {.codec = {.maximum_packet_size = 18U << 20U}}});
  testkit::TestClient& before = connect("subscriber", testkit::persistent_v5());
  subscribe_to(before, "t");
  drop(before);
  const std::string payload(17U << 20U, 'x');  // Raft alone would take only 16 MiB.
  testkit::TestClient& publisher = connect("publisher", testkit::persistent_v5());
  publish(publisher, "t", mqtt::Qos::kAtLeastOnce, payload);
  publish(publisher, "t", mqtt::Qos::kExactlyOnce, payload);
  const auto messages = connect("subscriber", testkit::persistent_v5()).take_publishes();
  ASSERT_EQ(messages.size(), 2U);
  for (const mqtt::Publish& message : messages) {
    EXPECT_TRUE(as_text(message.payload) == payload);
  }
}

INSTANTIATE_TEST_SUITE_P(Everywhere, LargeMessage,
                         testing::Values(Deployment::kStore, Deployment::kCluster),
                         name_of_deployment);

}  // namespace
}  // namespace godwit
