#include <algorithm>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

// The node is surely cut off between these times after the fault's event: the event is recorded a
// moment before the fault strikes, and the fault lasts for at least 6.5 s (nemesis.py).
constexpr std::uint64_t kCutAfter = 2 * kSecond;
constexpr std::uint64_t kCutUntil = 6 * kSecond;

// A message that only one of three nodes has is not safe, so it must not be acknowledged.
class MajorityRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what != What::kAnswered || event.reason >= kFirstError ||
        bench.facts.faults().empty()) {
      return;
    }
    const Fault& fault = bench.facts.faults().back();
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    if (fault.kind == FaultKind::kCut && fault.node > 0 && fault.node == event.node &&
        publish != nullptr && publish->invoked_ns > fault.began_ns + kCutAfter &&
        event.at_ns < fault.began_ns + kCutUntil && is_for_somebody(*publish, bench.facts)) {
      bench.verdict.violated({Invariant::kMajority, event.at_ns,
                              bench.words.publish(event.publisher, event.sequence) +
                                  ", by a node that reached no other one; " +
                                  bench.words.fault_before(event.at_ns)});
    }
  }

 private:
  // A message need not be written if it has no subscriber or has expired.
  static bool is_for_somebody(const Publish& publish, const Facts& facts) {
    return publish.topic.kind != TopicKind::kBrief &&
           std::ranges::any_of(facts.subscriptions(), [&](const Subscription& subscription) {
             return subscription.since_ns > 0 && subscription.since_ns < publish.invoked_ns &&
                    subscription.until_ns == 0 && subscription.qos > 0 && !subscription.clean &&
                    subscription.filter.covers(publish.topic);
           });
  }
};

}  // namespace

std::unique_ptr<Rule> make_majority_rule() { return std::make_unique<MajorityRule>(); }

}  // namespace godwit::checker
