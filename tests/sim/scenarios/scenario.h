// A cluster whose scenarios choose the shards of their clients and topics.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit::testkit {

class Scenario : public testing::Test {
 protected:
  using Texts = std::vector<std::string>;
  // So long after a node has learnt of feature level 4, its reads ask only their own shards.
  static constexpr int kReadsOnceAfterSeconds = 30;

  explicit Scenario(const shard_server::ServerLimits& limits = {}, const WorldOptions& options = {},
                    std::uint32_t level = membership::kNewestLevel)
      : cluster_(options, limits, level) {
    pass(7);  // The leaders spread.
  }

  void pass(int seconds) { cluster_.pass(std::chrono::seconds(seconds)); }
  [[nodiscard]] shard_server::ShardServer& server(std::size_t place) {
    return cluster_.node(place).shards().server();
  }
  // Returns a new client id or topic that belongs to the shard.
  [[nodiscard]] std::string name_in(std::uint16_t shard) {
    for (;;) {
      std::string name = "n" + std::to_string(++names_);
      if (session::hash_of({3, 4}, TenantId(), name) % shard_server::kShards == shard) {
        return name;
      }
    }
  }
  [[nodiscard]] std::size_t leader_of(std::uint16_t shard) {
    return shard_server::place_of(server(0).shards().leader_of(ShardId(shard)).value_or(NodeId(1)));
  }

  TestClient& client(std::size_t place, std::uint16_t shard) {
    return cluster_.connect(place, name_in(shard), persistent_v5());
  }
  TestClient& subscriber(std::size_t place, std::uint16_t shard, std::string_view filter) {
    TestClient& made = client(place, shard);
    cluster_.subscribe(made, filter, mqtt::Qos::kAtLeastOnce);
    return made;
  }
  void push_subscribe(TestClient& by, std::string_view filter) {
    Bytes raw;
    by.push(make_subscribe(raw, filter, {.qos = mqtt::Qos::kAtLeastOnce}, ++packet_ids_));
  }
  void publish(TestClient& by, std::string_view topic, std::string_view payload = "x",
               bool retain = false) {
    cluster_.send(by, make_publish(topic, payload, mqtt::Qos::kAtLeastOnce, ++packet_ids_, retain));
  }
  [[nodiscard]] static bool is_accepted(TestClient& by) {
    return by.has_packets() &&
           by.find<mqtt::PublishAck>().reason_code < mqtt::ReasonCode::kUnspecifiedError;
  }
  [[nodiscard]] static Texts received(TestClient& by) { return texts_of(by.take_publishes()); }

  BrokerCluster cluster_;
  std::uint16_t packet_ids_ = 0;

 private:
  int names_ = 0;
};

}  // namespace godwit::testkit
