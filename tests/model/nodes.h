// Three nodes as one broker. Each connection goes to a different node than the previous one, so
// sessions move between nodes.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/model/broker.h"
#include "tests/model/ear.h"
#include "tests/testkit/broker_cluster.h"

namespace godwit::model {

class Nodes final : public Broker {
 public:
  // A packet takes effect in all shards within this time. A retained read may take as long again.
  static constexpr Duration kLateness = std::chrono::milliseconds(200);

  Nodes(const testkit::WorldOptions& options, std::uint32_t level) : cluster_(options, {}, level) {}

  std::size_t open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) override;
  void push(std::size_t connection, ByteView bytes) override {
    connections_[connection].client->push_raw(bytes);
  }
  void send(std::size_t connection, ByteView bytes) override;
  void lose(std::size_t connection) override;
  void advance_to(Instant now) override;
  void set_policy(const access::Policy& policy) override;
  [[nodiscard]] Instant now() const override { return cluster_.now(); }

  [[nodiscard]] std::vector<Heard> take_heard(std::size_t connection) override;
  [[nodiscard]] bool is_closed(std::size_t connection) const override {
    return !connections_[connection].client->open();
  }
  [[nodiscard]] std::int64_t metric(std::string_view name, std::string_view label) const override;

 private:
  struct Connection {
    testkit::TestClient* client;
    Ear ear;
  };

  testkit::BrokerCluster cluster_;
  std::vector<Connection> connections_;
};

}  // namespace godwit::model
