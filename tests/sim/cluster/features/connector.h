// A SimConnector drives the real session of a connector, or of one part, as broker/connector/runner
// does, and models its target. It needs feature level 3.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "broker/client/client.h"
#include "broker/connector/definition.h"
#include "broker/connector/message.h"
#include "tests/sim/chance.h"
#include "tests/testkit/front_world.h"

namespace godwit::cluster_sim {

class SimConnector {
 public:
  enum class Target : std::uint8_t {
    kAccepts,
    kFails,    // The attempt fails, sometimes after the target has stored messages.
    kRejects,  // The messages become dead letters.
  };

  SimConnector(std::string filter, bool queues_qos0, mqtt::Part part, std::uint64_t seed);
  SimConnector(connector::Definition definition, std::uint64_t seed);
  ~SimConnector();
  [[nodiscard]] std::string client_id() const { return definition_.session_id(); }

  // Cuts an earlier connection, and begins with fresh memory. A node that stops refuses it.
  void start(testkit::FrontWorld& node);
  // Call this before the connector's node is destroyed. The target keeps what it has.
  void process_ended();
  // Does one step, and returns whether anything has happened.
  bool exchange();
  void set_target(Target target) { target_ = target; }

  // It is true from `start` on, also before the CONNACK.
  [[nodiscard]] bool connected() const { return link_ != nullptr; }
  // A SUBACK or the CONNACK of this connection has confirmed the filter.
  [[nodiscard]] bool is_subscribed() const;
  // It is subscribed, and has acknowledged all that it has got.
  [[nodiscard]] bool idle() const;
  // Returns the payloads that the target has.
  [[nodiscard]] const std::set<std::string>& stored() const { return stored_; }
  // Returns the first broken promise of docs/connectors/README.md, or an empty text.
  [[nodiscard]] const std::string& complaint() const { return complaint_; }

  client::Client::Watcher watcher;  // It sees the packets of later connections.

 private:
  struct Link;

  [[nodiscard]] std::unique_ptr<Link> open(const connector::Definition& definition, bool takes);
  void hang_up();
  bool set_up_letters();
  bool carry();
  void answer_batch();
  void check_message(const connector::Outgoing& message);
  void complain(const std::string& text);

  sim::Chance chance_;
  connector::Definition definition_;
  connector::Definition letters_;
  Instant now_;

  testkit::FrontWorld* node_ = nullptr;
  std::unique_ptr<Link> link_;
  std::unique_ptr<Link> letter_link_;  // It only creates the queue of dead letters.

  Target target_ = Target::kAccepts;
  std::set<std::string> stored_;
  std::string life_;
  std::map<std::string, std::string> payload_of_id_;
  std::map<std::uint64_t, std::string> id_of_sequence_;
  std::string complaint_;
};

}  // namespace godwit::cluster_sim
