#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

// A session may end this much later than its expiry.
constexpr std::uint64_t kSlack = 2 * kSecond;
constexpr std::uint16_t kLongSeconds = 600;

class SessionRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what == What::kConnected && event.reason == 0) {
      check_present(event, bench);
    } else if (event.what == What::kDelivered && event.former) {
      check_owner(event, bench);
    } else if (event.what == What::kClaimed && event.reason == 0) {
      bench.verdict.violated({Invariant::kOneOwner, event.at_ns,
                              "node " + std::to_string(event.node) + " gave at " +
                                  bench.words.time(event.at_ns) + " the session of client " +
                                  std::to_string(event.client) + " to another user"});
    }
  }

  // The former connection of a client is closed when the next one has its CONNACK.
  void conclude(Bench& bench) override {
    const auto& clients = bench.facts.connections();
    for (std::uint32_t client = 0; client < clients.size(); ++client) {
      for (std::uint32_t number = 1; number < clients[client].size(); ++number) {
        const Connection& connection = clients[client][number - 1];
        if (connection.connected_ns > 0 && connection.closed_ns == 0) {
          bench.verdict.violated({Invariant::kOneOwner, connection.connected_ns,
                                  "connection " + std::to_string(number) + " of client " +
                                      std::to_string(client) + " with node " +
                                      std::to_string(connection.node) + " since " +
                                      bench.words.time(connection.connected_ns) +
                                      " was never closed, though the client has another one"});
        }
      }
    }
  }

 private:
  static void check_present(const Event& event, Bench& bench) {
    const Connection* connection = bench.facts.connection(event.client, event.connection);
    if (connection == nullptr) {
      return;
    }
    const Connection* before = last_before(event.client, event.connection, bench.facts);
    if (event.present ? must_be_new(*connection, before, bench.facts)
                      : must_go_on(event.at_ns, *connection, before, bench.facts)) {
      std::string text = "client " + std::to_string(event.client) + " was told at " +
                         bench.words.time(event.at_ns) + " by node " + std::to_string(event.node) +
                         " that it has " + (event.present ? "a" : "no") + " session";
      if (before != nullptr) {
        text += "; its last connection was with node " + std::to_string(before->node) + " since " +
                bench.words.time(before->connected_ns);
        text += before->closed_ns > 0 ? " until " + bench.words.time(before->closed_ns) : "";
        text += ", its session to be kept for " + std::to_string(before->kept_seconds) + " s";
      }
      bench.verdict.violated(
          {Invariant::kSession, event.at_ns, text + "; " + bench.words.fault_before(event.at_ns)});
    }
  }

  // Returns the last earlier connection that had a CONNACK.
  static const Connection* last_before(std::uint32_t client, std::uint32_t number,
                                       const Facts& facts) {
    while (--number > 0) {
      if (const Connection* last = facts.connection(client, number); last->connected_ns > 0) {
        return last;
      }
    }
    return nullptr;
  }

  static bool must_be_new(const Connection& connection, const Connection* before,
                          const Facts& facts) {
    if (connection.kept_seconds == 0) {
      return true;
    }
    // In a fault the broker may have learnt of the end much later than the client.
    return before != nullptr && before->closed_ns > 0 &&
           connection.began_ns > before->closed_ns + before->kept_seconds * kSecond + kSlack &&
           !facts.had_fault(before->closed_ns, connection.began_ns);
  }

  // A session need not survive if a fault can fill its expiry interval: the client may not know yet
  // that its connection has ended.
  static bool must_go_on(std::uint64_t now, const Connection& connection, const Connection* before,
                         const Facts& facts) {
    if (connection.kept_seconds == 0 || before == nullptr) {
      return false;
    }
    // MQTT-3.14.4-2: a DISCONNECT ends the connection, however late the client sees it closed.
    const std::uint64_t ended_ns = before->goodbye_ns > 0 ? before->goodbye_ns : before->closed_ns;
    return (ended_ns == 0 || now < ended_ns + before->kept_seconds * kSecond) &&
           (before->kept_seconds >= kLongSeconds || !facts.had_fault(before->connected_ns, now));
  }

  // A message published after the CONNACK of a later connection must not reach this connection.
  static void check_owner(const Event& event, Bench& bench) {
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    const auto& connections = bench.facts.connections()[event.client];
    for (std::size_t later = event.connection; later < connections.size(); ++later) {
      const std::uint64_t connected_ns = connections[later].connected_ns;
      if (publish != nullptr && connected_ns > 0 && publish->invoked_ns > connected_ns) {
        bench.verdict.violated(
            {Invariant::kOneOwner, event.at_ns,
             "client " + std::to_string(event.client) + " is with node " +
                 std::to_string(connections[later].node) + " since " +
                 bench.words.time(connected_ns) + ", and node " + std::to_string(event.node) +
                 " still gave to its former connection at " + bench.words.time(event.at_ns) + " " +
                 bench.words.publish(event.publisher, event.sequence)});
        return;
      }
    }
  }
};

}  // namespace

std::unique_ptr<Rule> make_session_rule() { return std::make_unique<SessionRule>(); }

}  // namespace godwit::checker
