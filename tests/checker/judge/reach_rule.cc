#include <algorithm>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

constexpr std::uint64_t kLifeMax = (kBriefSeconds + 1) * kSecond;
constexpr std::uint8_t kNoMatchingSubscribers = 0x10;

class ReachRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what == What::kAnswered && event.reason == kNoMatchingSubscribers) {
      check_subscribers(event, bench);
    } else if (event.what == What::kDelivered && event.topic.kind == TopicKind::kBrief) {
      check_expiry(event, bench);
    }
  }

 private:
  // A message in flight is resent however old it is. So only messages count that the broker cannot
  // have begun to send: it knew that their reader was offline for their whole lifetime.
  static void check_expiry(const Event& event, Bench& bench) {
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    const Connection* connection = bench.facts.connection(event.client, event.connection);
    // The lifetime begins when the broker gets the message, which only the answer shows.
    if (publish == nullptr || connection == nullptr || publish->answered_ns == 0 ||
        connection->began_ns < publish->answered_ns + kLifeMax) {
      return;
    }
    std::uint32_t number = event.connection - 1;
    const Connection* before = bench.facts.connection(event.client, number);
    for (; number > 0 && before->connected_ns == 0;
         before = bench.facts.connection(event.client, --number)) {
      if (before->began_ns < publish->answered_ns + kLifeMax &&
          before->closed_ns + kSecond > publish->invoked_ns) {
        return;  // The reader may have been admitted without getting its CONNACK.
      }
    }
    if (before == nullptr || before->closed_ns == 0 ||
        before->closed_ns + kSecond > publish->invoked_ns ||
        bench.facts.had_fault(before->closed_ns, publish->answered_ns)) {
      return;
    }
    bench.verdict.violated({Invariant::kExpiry, event.at_ns,
                            "client " + std::to_string(event.client) + ", back since " +
                                bench.words.time(connection->began_ns) + ", got at " +
                                bench.words.time(event.at_ns) + " " +
                                bench.words.publish(event.publisher, event.sequence) +
                                ", which was to end after " + std::to_string(kBriefSeconds) +
                                " s; " + bench.words.fault_before(event.at_ns)});
  }

  static void check_subscribers(const Event& event, Bench& bench) {
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    const auto& all = bench.facts.subscriptions();
    const auto found = std::ranges::find_if(all, [&](const Subscription& subscription) {
      return publish != nullptr && subscription.filter.covers(event.topic) && !subscription.clean &&
             subscription.until_ns == 0 && subscription.since_ns > 0 &&
             subscription.since_ns < publish->invoked_ns;
    });
    if (found != all.end()) {
      bench.verdict.violated({Invariant::kRouting, event.at_ns,
                              "node " + std::to_string(event.node) + " said at " +
                                  bench.words.time(event.at_ns) + " that nobody subscribes to " +
                                  bench.words.publish(event.publisher, event.sequence) +
                                  "; there is " + bench.words.reader(*found) + "; " +
                                  bench.words.fault_before(event.at_ns)});
    }
  }
};

}  // namespace

std::unique_ptr<Rule> make_reach_rule() { return std::make_unique<ReachRule>(); }

}  // namespace godwit::checker
