// Runs AMQP connections in memory, between Proton as the client and a real front with its shards.
#pragma once

#include <gtest/gtest.h>
#include <proton/connection_driver.h>
#include <proton/engine.h>
#include <proton/sasl.h>

#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/gateway/amqp/connection.h"
#include "broker/gateway/amqp/wire/message.h"
#include "tests/testkit/front_world.h"
#include "tests/unit/amqp/frames.h"

namespace godwit::amqp {

struct Login {
  const char* mechanism = nullptr;  // Null means no SASL.
  const char* password = "right";
  std::string certificate_name = {};
  bool is_raw = false;  // The test writes the client's bytes itself.
};

struct Peer final : Port {
  Peer(testkit::FrontWorld& of, const Commons& commons, const Login& how, std::size_t number);
  ~Peer() override { pn_connection_driver_destroy(&driver); }

  void open_mqtt(MqttId id) override;
  void write_mqtt(MqttId id, ByteView bytes) override { clients.at(id)->push_raw(bytes); }
  void pause_mqtt(MqttId id, bool is_paused) override { paused[id] = is_paused; }
  [[nodiscard]] std::uint32_t rules_version() const override;
  void ask_rules(MqttId id, std::string_view topics) override {
    questions.emplace_back(id, topics);
  }
  void close_mqtt(MqttId id) override { clients.erase(id); }
  // These functions return whether they have moved anything.
  bool move_amqp();
  bool move_mqtt();
  bool move_verdicts();

  testkit::FrontWorld& world;
  Login login;
  Connection server;
  pn_connection_driver_t driver = {};
  pn_session_t* session = nullptr;
  std::map<MqttId, testkit::TestClient*> clients;
  std::map<MqttId, bool> paused;
  std::vector<std::pair<MqttId, std::string>> questions;
  std::string heard;  // A raw client collects its input here.
  bool hears_broker = true;
};

struct Arrived {
  pn_delivery_t* delivery = nullptr;
  std::string sections;
  Message message;
};

class AmqpTest : public testing::Test {
 public:
  AmqpTest();

  void run();
  // Allows whatever these lines do not deny.
  void set_rules(const std::string& lines);
  void wait(Duration duration);
  Peer& connect(const Login& login = {});
  Peer& connect_raw(std::string_view bytes);
  void write(Peer& peer, std::string_view bytes);
  pn_link_t* open(pn_link_t* link);
  pn_link_t* sender(Peer& peer, const char* address);
  // A receiver with a name is durable.
  pn_link_t* receiver(Peer& peer, const char* address, int credit, const char* name = nullptr);
  void grant(pn_link_t* link, int credit);
  pn_delivery_t* send(pn_link_t* link, std::string_view sections);
  // Publishes one message for each letter.
  void publish(const char* topic, std::string_view letters);
  std::vector<Arrived> take(pn_link_t* link);
  void settle(const Arrived& arrived, std::uint64_t outcome);
  // Accepts messages until no more come, and returns their payloads.
  std::string accept_all(pn_link_t* link);

  static std::string data(std::string_view payload) {
    return described(Descriptor::kData, string_of(payload, '\xB0'));
  }
  static std::string name_of(pn_condition_t* condition) {
    return pn_condition_is_set(condition) ? pn_condition_get_name(condition) : "";
  }
  static std::string error_of(pn_link_t* link) { return name_of(pn_link_remote_condition(link)); }

  testkit::FrontWorld world;
  Settings settings;
  Counters counters;
  VisitLines visit_lines;
  std::list<Peer> peers;
  std::size_t names = 0;
};

}  // namespace godwit::amqp
