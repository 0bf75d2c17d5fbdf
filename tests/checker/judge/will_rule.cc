#include <map>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

constexpr std::uint64_t kLatenessMax = 3 * kSecond / 2;

// The will of a connection is its client's message with the connection's number.
class WillRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what != What::kDelivered || event.topic.kind != TopicKind::kWill || event.former) {
      return;
    }
    const Connection* connection = bench.facts.connection(event.publisher, event.sequence);
    if (connection == nullptr || !connection->will) {
      report(event.publisher, event.sequence, event.at_ns, "came, and there was none", bench);
    } else if (++came_[{event.publisher, event.sequence}] > 1) {
      report(event.publisher, event.sequence, event.at_ns,
             "came again at " + bench.words.time(event.at_ns), bench);
    }
  }

  void conclude(Bench& bench) override {
    std::uint64_t since_ns = 0;
    for (const Subscription& subscription : bench.facts.subscriptions()) {
      since_ns = subscription.filter.kind == TopicKind::kWill ? subscription.since_ns : since_ns;
    }
    const auto& clients = bench.facts.connections();
    for (std::uint32_t client = 0; client < clients.size(); ++client) {
      for (std::uint32_t number = 1; number <= clients[client].size(); ++number) {
        const Connection& connection = clients[client][number - 1];
        // A client without a CONNACK cannot know whether the broker has its will.
        if (connection.will && since_ns > 0 && connection.connected_ns > since_ns) {
          judge(client, number, connection, bench);
        }
      }
    }
  }

 private:
  enum class Expected : std::uint8_t { kNone, kOne, kEither };

  static Expected expected(std::uint32_t client, std::uint32_t number, const Facts& facts) {
    const Connection& ended = *facts.connection(client, number);
    if (ended.closed_ns == 0) {
      return Expected::kNone;
    }
    if (ended.goodbye_ns > 0 && !ended.leaves_will) {
      // A DISCONNECT counts once the broker has received it, which is uncertain during a fault.
      const bool was_heard = ended.by_peer && !facts.had_fault(ended.goodbye_ns, ended.closed_ns);
      return was_heard ? Expected::kNone : Expected::kEither;
    }
    return ended.will_delay_seconds == 0 ? Expected::kOne : expected_late(client, number, facts);
  }

  // MQTT-3.1.3-9: a client that is back before the delay is over cancels its will.
  static Expected expected_late(std::uint32_t client, std::uint32_t number, const Facts& facts) {
    const Connection& ended = *facts.connection(client, number);
    const std::uint64_t due_ns = ended.closed_ns + ended.will_delay_seconds * kSecond;
    const Connection* next = facts.connection(client, number + 1);
    while (next != nullptr && next->connected_ns == 0) {
      next = facts.connection(client, ++number + 1);
    }
    if (next == nullptr || facts.had_fault(ended.connected_ns, next->connected_ns)) {
      return Expected::kEither;
    }
    return next->connected_ns < due_ns              ? Expected::kNone
           : next->began_ns > due_ns + kLatenessMax ? Expected::kOne
                                                    : Expected::kEither;
  }

  void judge(std::uint32_t client, std::uint32_t number, const Connection& connection,
             Bench& bench) const {
    const bool came = came_.contains({client, number});
    const Expected wanted = expected(client, number, bench.facts);
    if (!came && wanted == Expected::kOne) {
      report(client, number, connection.closed_ns, "never came", bench);
    } else if (came && wanted == Expected::kNone) {
      const char* why = connection.closed_ns == 0   ? "came, though the connection stands"
                        : connection.goodbye_ns > 0 ? "came, though the client had said goodbye"
                                                    : "came, though the client was back in time";
      report(client, number, connection.closed_ns, why, bench);
    }
  }

  static void report(std::uint32_t client, std::uint32_t number, std::uint64_t at_ns,
                     const std::string& why, Bench& bench) {
    const Connection* connection = bench.facts.connection(client, number);
    std::string text =
        "the will of connection " + std::to_string(number) + " of client " + std::to_string(client);
    if (connection != nullptr) {
      text += ", with node " + std::to_string(connection->node) + " from " +
              bench.words.time(connection->connected_ns) + " on";
      text += connection->closed_ns > 0 ? " until " + bench.words.time(connection->closed_ns) : "";
    }
    bench.verdict.violated(
        {Invariant::kWill, at_ns, text + ": it " + why + "; " + bench.words.fault_before(at_ns)});
  }

  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> came_;
};

}  // namespace

std::unique_ptr<Rule> make_will_rule() { return std::make_unique<WillRule>(); }

}  // namespace godwit::checker
