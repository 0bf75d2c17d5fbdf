// A rebalance sends clients to other nodes.

#include <gtest/gtest.h>

#include "tests/testkit/broker_cluster.h"

namespace godwit {
namespace {

using mqtt::ReasonCode;
using testkit::ConnectSpec;
using testkit::persistent_v5;
using testkit::TestClient;

class ClusterMove : public testing::Test {
 protected:
  void order(std::uint32_t count, const std::string& reference = {}) {
    cluster_.node(0).tell(records::MoveClients{1, count, reference});
    cluster_.pass(std::chrono::milliseconds(200));
  }

  testkit::BrokerCluster cluster_;
};

TEST_F(ClusterMove, tells_a_client_only_when_its_session_is_free) {
  TestClient& device = cluster_.connect(0, "device", persistent_v5());
  cluster_.cut_off(0, true);
  order(1, "mq-2:1883");
  EXPECT_FALSE(device.closed);
  cluster_.cut_off(0, false);
  cluster_.pass(std::chrono::seconds(3));
  const auto disconnect = device.expect<mqtt::Disconnect>();
  EXPECT_EQ(disconnect.reason_code, ReasonCode::kUseAnotherServer);
  EXPECT_EQ(disconnect.properties.text(mqtt::PropertyId::kServerReference), "mq-2:1883");
  EXPECT_TRUE(device.closed);
}

TEST_F(ClusterMove, begins_with_those_who_notice_least_and_spares_who_came_later) {
  ConnectSpec with_will = persistent_v5();
  with_will.will = testkit::WillSpec{.topic = "gone"};
  const std::vector clients{&cluster_.connect(0, "kept", persistent_v5()),
                            &cluster_.connect(0, "clean", ConnectSpec{}),
                            &cluster_.connect(0, "will", with_will)};
  order(0);
  TestClient& later = cluster_.connect(0, "later", persistent_v5());
  for (TestClient* next : clients) {
    EXPECT_FALSE(next->closed);
    order(1);
    EXPECT_EQ(next->expect<mqtt::Disconnect>().reason_code, ReasonCode::kServerShuttingDown);
  }
  order(10);
  EXPECT_FALSE(later.closed);
  EXPECT_EQ(cluster_.node(0).metric("godwit_clients_moved_total"), 3);
}

}  // namespace
}  // namespace godwit
