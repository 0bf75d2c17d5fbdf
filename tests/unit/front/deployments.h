// Runs one test against each way to run the broker: alone with a store, and as three nodes.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>

#include "tests/testkit/broker_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit {

enum class Deployment : std::uint8_t { kStore, kCluster };

inline std::string name_of_deployment(const testing::TestParamInfo<Deployment>& info) {
  return info.param == Deployment::kStore ? "store" : "cluster";
}

class Deployed : public testing::TestWithParam<Deployment> {
 protected:
  void start(const testkit::WorldOptions& options, std::uint32_t level = membership::kNewestLevel) {
    disk_.level = level;
    options_ = options;
    options_.thread_count = 2;
    if (GetParam() == Deployment::kCluster) {
      cluster_ =
          std::make_unique<testkit::BrokerCluster>(options_, shard_server::ServerLimits(), level);
    } else {
      start_alone(Instant(std::chrono::hours(1)), {});
    }
  }

  // Each node loses its power and its clients, and starts with these limits.
  void restart(const shard_server::ServerLimits& limits = {}) {
    if (cluster_ == nullptr) {
      const Instant now = alone_->now();
      alone_.reset();
      start_alone(now, limits);
      return;
    }
    cluster_->limits() = limits;
    for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
      cluster_->kill(place);
      cluster_->start(place);
      cluster_->pass(std::chrono::seconds(5));
    }
  }

  void pass(Duration time = std::chrono::milliseconds(200)) {
    cluster_ != nullptr ? cluster_->pass(time) : alone_->advance(time);
  }

  // Each connection goes to another node or thread than the previous connection.
  testkit::TestClient& open(const std::string& certificate_name = {}) {
    ++opened_;
    testkit::FrontWorld& world = node(opened_ % node_count());
    testkit::TestClient& client = world.open(opened_ % 2);
    world.identify(client, {.address = {}, .certificate_name = certificate_name});
    return client;
  }
  mqtt::Connack answer_to(testkit::TestClient& client, std::string_view client_id,
                          const testkit::ConnectSpec& spec) {
    client.send_connect(client_id, spec);
    pass();
    return client.expect<mqtt::Connack>();
  }
  testkit::TestClient& connect(std::string_view client_id, const testkit::ConnectSpec& spec) {
    testkit::TestClient& client = open();
    EXPECT_EQ(answer_to(client, client_id, spec).reason_code, mqtt::ReasonCode::kSuccess);
    return client;
  }
  template <class Packet>
  void send(testkit::TestClient& client, const Packet& packet) {
    client.send(packet);
    pass();
  }
  void subscribe_to(testkit::TestClient& client, std::string_view filter) {
    Bytes raw;
    send(client, testkit::make_subscribe(raw, filter, {.qos = mqtt::Qos::kExactlyOnce}));
    EXPECT_EQ(client.find<mqtt::Suback>().reason_codes[0], std::byte{2});
  }
  // The payload is the topic, unless another one is given.
  void publish(testkit::TestClient& client, std::string_view topic,
               mqtt::Qos qos = mqtt::Qos::kAtLeastOnce, std::string_view payload = {}) {
    send(client, testkit::make_publish(topic, payload.empty() ? topic : payload, qos, 1));
    EXPECT_EQ(client.find<mqtt::PublishAck>().reason_code, mqtt::ReasonCode::kSuccess);
    if (qos == mqtt::Qos::kExactlyOnce) {
      send(client, testkit::make_ack(mqtt::PacketType::kPubrel, mqtt::PacketId(1)));
      EXPECT_EQ(client.find<mqtt::PublishAck>().type, mqtt::PacketType::kPubcomp);
    }
  }
  void drop(testkit::TestClient& client) {
    client.drop();
    pass();
  }

  [[nodiscard]] std::size_t node_count() const {
    return cluster_ != nullptr ? shard_server::kNodes : 1;
  }
  [[nodiscard]] testkit::FrontWorld& node(std::size_t place) const {
    return cluster_ != nullptr ? cluster_->node(place) : *alone_;
  }
  // This is the sum over all nodes.
  [[nodiscard]] std::int64_t metric(std::string_view name, std::string_view label = {}) const {
    std::int64_t sum = 0;
    for (std::size_t place = 0; place < node_count(); ++place) {
      sum += node(place).metric(name, label);
    }
    return sum;
  }

 private:
  void start_alone(Instant now, const shard_server::ServerLimits& limits) {
    const testkit::WorldProcess process{disk_, ++lives_, now, limits};
    testkit::WorldOptions options = options_;
    options.process = &process;
    alone_ = std::make_unique<testkit::FrontWorld>(options);
  }

  testkit::WorldOptions options_;
  shard_server::Disk disk_;
  std::uint8_t lives_ = 0;
  std::size_t opened_ = 0;
  std::unique_ptr<testkit::FrontWorld> alone_;
  std::unique_ptr<testkit::BrokerCluster> cluster_;
};

}  // namespace godwit
