// A single node with its store: a front, the shards and a disk in one process. A connection's
// packets pass through the log and take full effect before time passes.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/model/broker.h"
#include "tests/model/ear.h"
#include "tests/testkit/front_world.h"

namespace godwit::model {

class StoreNode final : public Broker {
 public:
  explicit StoreNode(const testkit::WorldOptions& options) : world_(options) {}

  std::size_t open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) override;
  void push(std::size_t connection, ByteView bytes) override {
    connections_[connection].client->push_raw(bytes);
  }
  void send(std::size_t connection, ByteView bytes) override;
  void lose(std::size_t connection) override;
  void advance_to(Instant now) override;
  void set_policy(const access::Policy& policy) override { world_.set_policy(policy); }
  [[nodiscard]] Instant now() const override { return world_.now(); }

  [[nodiscard]] std::vector<Heard> take_heard(std::size_t connection) override;
  [[nodiscard]] bool is_closed(std::size_t connection) const override {
    return !connections_[connection].client->open();
  }
  [[nodiscard]] std::int64_t metric(std::string_view name, std::string_view label) const override {
    return world_.metric(name, label);
  }

 private:
  struct Connection {
    testkit::TestClient* client;
    Ear ear;
  };

  testkit::FrontWorld world_;
  std::vector<Connection> connections_;
};

}  // namespace godwit::model
