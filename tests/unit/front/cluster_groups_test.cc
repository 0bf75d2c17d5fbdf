// These tests cover shared groups in a cluster while something between the nodes fails (P-11).

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

using mqtt::PacketType;
using mqtt::Qos;
using testkit::BrokerCluster;
using testkit::ConnectSpec;
using testkit::make_ack;
using testkit::make_publish;
using testkit::persistent_v5;
using testkit::TestClient;
using testkit::texts_of;

using Texts = std::vector<std::string>;

// Each member has its own group, so that every node leads some of the groups' shards.
TEST(ClusterGroups, have_room_again_after_what_expired_on_its_way) {
  BrokerCluster cluster;
  const Texts names{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11"};
  ConnectSpec one_at_a_time = persistent_v5();
  one_at_a_time.receive_maximum = 1;
  std::vector<TestClient*> members;
  for (const std::string& name : names) {
    members.push_back(&cluster.connect(2, "member" + name, one_at_a_time));
    cluster.subscribe(*members.back(), "$share/g/" + name, Qos::kAtLeastOnce);
  }
  TestClient& publisher = cluster.connect(2, "publisher", ConnectSpec{});
  std::uint16_t id = 0;
  cluster.cut(0, 1);
  for (const std::string& name : names) {
    mqtt::Publish brief = make_publish(name, "brief", Qos::kAtLeastOnce, ++id);
    brief.message_expiry_interval = 1;
    publisher.push(brief);
  }
  cluster.pass(std::chrono::seconds(2));
  cluster.mend();
  cluster.pass(std::chrono::seconds(2));
  for (TestClient* member : members) {
    for (const mqtt::Publish& one : member->take_publishes()) {
      cluster.send(*member, make_ack(PacketType::kPuback, one.packet_id));
    }
  }
  for (const std::string& name : names) {
    cluster.send(publisher, make_publish(name, "next", Qos::kAtLeastOnce, ++id));
  }
  for (std::size_t place = 0; place < names.size(); ++place) {
    EXPECT_EQ(texts_of(members[place]->take_publishes()), Texts{"next"}) << "member " << place;
  }
}

// A group's shard knows no access rules. A message for a member that may not see it would be lost.
TEST(ClusterGroups, have_no_member_that_may_see_only_a_part) {
  testkit::WorldOptions options;
  options.policy = *access::Policy::parse("allow everyone any devices/%c/#\n", "rules");
  BrokerCluster cluster(options);
  TestClient& device = cluster.connect(0, "one", ConnectSpec{});
  const auto answer_to = [&](std::string_view filter) {
    Bytes raw;
    cluster.send(device, testkit::make_subscribe(raw, filter, {.qos = Qos::kAtLeastOnce}));
    return mqtt::ReasonCode(device.expect<mqtt::Suback>().reason_codes[0]);
  };
  EXPECT_EQ(answer_to("$share/w/devices/+/ev"), mqtt::ReasonCode::kNotAuthorized);
  EXPECT_EQ(answer_to("$share/w/devices/one/ev"), mqtt::ReasonCode::kGrantedQos1);
}

}  // namespace
}  // namespace godwit
