// This fixture runs several nodes as one broker, for tests of what their clients see.
#pragma once

#include <gtest/gtest.h>

#include <string_view>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {

class Cluster : public testing::Test {
 protected:
  // Publishes one message at each QoS, with the QoS number as its payload.
  void publish_three(testkit::TestClient& client, std::string_view topic) {
    using mqtt::PacketType;
    const auto answer = [&] { return client.find<mqtt::PublishAck>().type; };
    cluster_.send(client, testkit::make_publish(topic, "0", mqtt::Qos::kAtMostOnce));
    cluster_.send(client, testkit::make_publish(topic, "1", mqtt::Qos::kAtLeastOnce, 1));
    EXPECT_EQ(answer(), PacketType::kPuback);
    cluster_.send(client, testkit::make_publish(topic, "2", mqtt::Qos::kExactlyOnce, 2));
    EXPECT_EQ(answer(), PacketType::kPubrec);
    cluster_.send(client, testkit::make_ack(PacketType::kPubrel, mqtt::PacketId(2)));
    EXPECT_EQ(answer(), PacketType::kPubcomp);
  }

  testkit::BrokerCluster cluster_;
};

}  // namespace godwit
