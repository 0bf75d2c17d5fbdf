// SimulatedClient is a correct client on a bad network, for simulation_test. It keeps its side of
// the protocol and of its session, acknowledges late, loses its connection and reconnects. It also
// knows what it may expect of the broker.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "tests/testkit/shorthand.h"

namespace godwit::simulation {

// This client must get a message: its subscription was confirmed before the message was sent.
struct Expectation {
  std::size_t client;
  int lineage;       // Identifies the client's session; another session is owed nothing.
  int subscription;  // Counts the client's unsubscribes; after another one it is owed nothing.
};

struct Message {
  std::size_t publisher;
  std::string topic;
  mqtt::Qos qos;
  bool retain;
  int attempts = 0;
  bool taken = false;  // Acknowledged by the broker.
  std::vector<Expectation> expected;
};

struct Run;

class SimulatedClient {
 public:
  SimulatedClient(Run& run, std::size_t number);

  // Performs one random action.
  void act();
  // Handles received packets and sends the acknowledgements that are due, or all if `eager`.
  void take(bool eager);
  // Reconnects for the last time, then reads and acknowledges everything.
  void come_home();
  void leave();

  [[nodiscard]] bool online() const { return stage_ == Stage::kOnline; }
  [[nodiscard]] bool home() const;
  [[nodiscard]] int lineage() const { return lineage_; }
  [[nodiscard]] int subscription() const { return subscription_; }
  [[nodiscard]] bool has_got(std::size_t message) const { return got_.contains(message); }
  // Returns whether a confirmed QoS 1 or 2 subscription of the session matches this topic.
  [[nodiscard]] bool waits_for(mqtt::TopicName topic) const;

 private:
  enum class Stage : std::uint8_t { kAway, kConnecting, kOnline };
  struct Outgoing {
    std::size_t message;
    bool released = false;  // PUBREC has come; PUBREL was sent.
  };
  struct Subscription {
    mqtt::Qos qos;
    bool confirmed = false;
  };

  void connect(bool clean_start);
  void lose_connection();
  void disconnect();
  void publish();
  void subscribe();
  void unsubscribe();
  void on(const mqtt::Connack& connack);
  void on(const mqtt::Publish& publish);
  void on(const mqtt::PublishAck& ack);
  void on(const mqtt::Suback& suback);
  void on(const mqtt::Disconnect& disconnect);
  template <class Packet>
  void on(const Packet&) {}  // Ignores UNSUBACK and packets that no server sends.
  void note_delivery(const mqtt::Publish& publish);
  [[nodiscard]] bool was_expected(const Message& message) const;
  [[nodiscard]] bool messages_were_dropped() const;
  void check_session_present(bool present) const;
  void forget_session();
  void resend();
  void send_publish(std::uint16_t id, std::size_t message, bool dup);
  [[nodiscard]] std::uint16_t free_id();
  [[nodiscard]] std::uint64_t chance(std::uint64_t below);

  Run* run_;
  std::size_t number_;
  testkit::ConnectSpec spec_;
  Stage stage_ = Stage::kAway;
  testkit::TestClient* connection_ = nullptr;

  // These fields are the client's view of the session.
  int lineage_ = 0;
  int subscription_ = 0;
  bool clean_start_asked_ = false;
  bool session_exists_ = false;     // As far as the client knows.
  bool session_is_unsure_ = false;  // A CONNECT had no reply, but may have arrived.
  Instant away_from_{};             // Earliest possible start of the expiry.
  Instant away_until_ = kNever;     // Latest possible start of the expiry.
  Instant connect_sent_{};
  std::map<std::string, Subscription> subscriptions_;
  std::map<std::uint16_t, std::string> subacks_due_;
  std::map<std::uint16_t, Outgoing> outgoing_;
  std::deque<std::uint16_t> outgoing_order_;
  std::uint16_t last_id_ = 0;
  std::set<std::uint16_t> received_qos2_;

  // These fields belong to the current connection.
  std::deque<mqtt::PublishAck> acks_due_;
  std::set<std::uint16_t> unacknowledged_;

  // These fields record the received messages.
  std::map<std::size_t, int> got_;                 // Copies of each message, in all sessions.
  std::map<std::size_t, int> got_first_sendings_;  // As got_, without repeats.
  std::map<std::size_t, std::size_t> last_of_;     // Newest QoS 1 or 2 message of each publisher.
  std::map<std::string, std::size_t> last_kept_;   // Newest message of each retained topic.
};

// All clients of one run share this state.
struct Run {
  Run(std::uint64_t seed, const testkit::WorldOptions& options);

  std::mt19937_64 random;
  testkit::FrontWorld world;
  std::vector<Message> messages;  // The index is a message's number and payload.
  std::vector<SimulatedClient> clients;
};

}  // namespace godwit::simulation
