#include <algorithm>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

constexpr std::uint64_t kWaitMax = 5 * kSecond;
// Nodes may still be busy with a fault for this time after it.
constexpr std::uint64_t kAftermath = 10 * kSecond;

// A member that acknowledges nothing, or dies with its messages, must not delay the others. A group
// always has one connected member.
class GroupRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what != What::kDelivered || event.topic.kind != TopicKind::kShared || event.former) {
      return;
    }
    const Subscription* its = bench.facts.subscription(event.client, event.topic);
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    if (its == nullptr || publish == nullptr || publish->answered_ns == 0 ||
        event.at_ns < publish->answered_ns + kWaitMax ||
        bench.facts.copy(reader_of(*its), event.publisher, event.sequence).count > 0 ||
        bench.facts.had_fault(publish->answered_ns - std::min(publish->answered_ns, kAftermath),
                              event.at_ns)) {
      return;
    }
    bench.verdict.violated({Invariant::kShared, event.at_ns,
                            bench.words.reader(*its) + " got only at " +
                                bench.words.time(event.at_ns) + " " +
                                bench.words.publish(event.publisher, event.sequence) + "; " +
                                bench.words.fault_before(event.at_ns)});
  }
};

}  // namespace

std::unique_ptr<Rule> make_group_rule() { return std::make_unique<GroupRule>(); }

}  // namespace godwit::checker
