// The facts of a history so far: publishes, connections, subscriptions and deliveries. Each rule
// sees an event together with the facts before it. All lookups are by number, so an event costs the
// same at the end of a long history as at its beginning.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "tests/checker/event.h"
#include "tests/checker/recovery.h"

namespace godwit::checker {

enum class Outcome : std::uint8_t {
  kOpen,
  kAcknowledged,
  kRefused,
  kUnknown,  // The publisher's session is gone, so it will never get an answer.
};

struct Publish {
  std::uint64_t invoked_ns = 0;
  std::uint64_t answered_ns = 0;
  Topic topic;
  std::uint32_t value = 0;
  std::uint32_t repeats = 0;
  std::uint8_t qos = 0;
  std::uint8_t node = 0;  // The node that answered, or that got the last attempt.
  Outcome outcome = Outcome::kOpen;
  bool fence = false;
  bool clears = false;
  std::uint32_t received_by = 0;  // QoS 2: the connection over which PUBREC came.
};

struct Connection {
  std::uint64_t began_ns = 0;
  std::uint64_t connected_ns = 0;  // 0: there was no CONNACK, or one with an error.
  std::uint64_t goodbye_ns = 0;
  std::uint64_t closed_ns = 0;
  std::uint8_t node = 0;
  std::uint16_t kept_seconds = 0;
  std::uint8_t will_delay_seconds = 0;
  bool will = false;
  bool leaves_will = false;  // Its DISCONNECT asked for the will to be published.
  bool by_peer = false;
};

// A subscription counts from the first SUBACK of a persistent session, or of a clean connection.
struct Subscription {
  std::uint16_t client = 0;
  std::uint16_t group = 0;
  std::uint32_t connection = 0;
  Topic filter;
  std::uint8_t qos = 0;
  bool clean = false;
  std::uint64_t asked_ns = 0;
  std::uint64_t since_ns = 0;
  std::uint64_t until_ns = 0;  // UNSUBSCRIBE: from here on nothing is owed.
  std::uint64_t ended_ns = 0;  // UNSUBACK: from here on nothing new may come.
};

// A reader has to get a message once. It is a client, or all members of a shared group together.
using Reader = std::uint32_t;
[[nodiscard]] constexpr Reader reader_of(const Subscription& subscription) {
  constexpr Reader kGroups = 1 << 16;
  return subscription.group > 0 ? kGroups + subscription.group : subscription.client;
}

// Records how often a reader got a message, and how it came last.
struct Copy {
  std::uint32_t connection = 0;
  std::uint16_t client = 0;
  std::uint16_t count = 0;
  std::uint16_t packet_id = 0;
  bool duplicate = false;  // With DUP.
  bool was_kept = false;   // It came as a retained message at least once.
};

struct Fault {
  FaultKind kind{};
  std::uint8_t node = 0;
  std::uint64_t began_ns = 0;
  std::uint64_t healed_ns = 0;    // 0: not yet.
  std::uint64_t answered_ns = 0;  // When all publishes in flight had their answers.
  std::uint32_t in_flight = 0;
  // Times of recovery (recovery.h); 0 means that the next fault or the end came first.
  std::uint64_t all_in_ns = 0;
  std::uint64_t as_usual_ns = 0;
};

class Facts {
 public:
  void learn(const Event& event);

  // These return null if there is none.
  [[nodiscard]] const Publish* publish(std::uint32_t publisher, std::uint32_t sequence) const;
  [[nodiscard]] const Connection* connection(std::uint32_t client, std::uint32_t number) const;
  // Returns the subscription by which `client` gets the messages of `topic`.
  [[nodiscard]] const Subscription* subscription(std::uint32_t client, const Topic& topic) const;
  [[nodiscard]] Copy copy(Reader reader, std::uint32_t publisher, std::uint32_t sequence) const;

  // Returns whether the client has closed the connection, lost it, or left it for another one.
  [[nodiscard]] bool has_left(std::uint32_t client, std::uint32_t connection) const;
  // Returns whether a node or the network had a fault at some time in this interval.
  [[nodiscard]] bool had_fault(std::uint64_t from_ns, std::uint64_t to_ns) const;

  [[nodiscard]] const std::vector<std::vector<Publish>>& publishes() const { return publishes_; }
  [[nodiscard]] const std::vector<std::vector<Connection>>& connections() const {
    return connections_;
  }
  [[nodiscard]] const std::vector<Subscription>& subscriptions() const { return subscriptions_; }
  [[nodiscard]] const std::vector<Fault>& faults() const { return faults_; }
  [[nodiscard]] std::uint64_t began_ns() const { return began_ns_; }

 private:
  void learn_of_publish(const Event& event);
  void learn_of_connection(const Event& event);
  void learn_of_subscription(const Event& event);
  void learn_of_delivery(const Event& event);
  void close_publish(const Event& event, Publish& publish);
  void forget_open(std::uint32_t publisher);
  void look_at_faults(std::uint64_t now);
  Connection& its_connection(const Event& event);

  std::vector<std::vector<Publish>> publishes_;       // By publisher, then sequence - 1.
  std::vector<std::vector<Connection>> connections_;  // By client, then number - 1.
  std::vector<Subscription> subscriptions_;
  std::map<std::pair<Reader, std::uint32_t>, std::vector<Copy>> copies_;
  // Unanswered publishes at QoS 1 and 2: start time, publisher, sequence.
  std::set<std::tuple<std::uint64_t, std::uint32_t, std::uint32_t>> open_;
  std::vector<Fault> faults_;
  Recovery recovery_;
  std::uint64_t began_ns_ = 0;
};

}  // namespace godwit::checker
