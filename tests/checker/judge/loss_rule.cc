#include <algorithm>
#include <set>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

// A message older than the last fence cannot be in flight any more: after healing, publishers send
// a last message for each topic and QoS, and the run ends when all readers have all of those.
class LossRule final : public Rule {
 public:
  void conclude(Bench& bench) override {
    std::set<Reader> groups;
    for (const Subscription& subscription : bench.facts.subscriptions()) {
      const bool is_counted =
          subscription.group > 0 && !groups.insert(reader_of(subscription)).second;
      if (!is_counted && is_owed(subscription, bench.facts)) {
        check(subscription, bench);
      }
    }
  }

 private:
  // A clean session is owed messages only while its connection lasts. A group is owed messages only
  // through its members with persistent sessions.
  static bool is_owed(const Subscription& subscription, const Facts& facts) {
    const bool ends =
        subscription.clean &&
        (subscription.group > 0 || facts.has_left(subscription.client, subscription.connection));
    return subscription.since_ns > 0 && subscription.until_ns == 0 && subscription.qos > 0 &&
           subscription.filter.kind != TopicKind::kWill &&
           subscription.filter.kind != TopicKind::kBrief && !ends;
  }

  static void check(const Subscription& subscription, Bench& bench) {
    const auto& publishers = bench.facts.publishes();
    for (std::uint32_t publisher = 0; publisher < publishers.size(); ++publisher) {
      for (std::uint32_t sequence = 1; sequence <= publishers[publisher].size(); ++sequence) {
        const Publish& publish = publishers[publisher][sequence - 1];
        // An empty message does not identify its publisher.
        if (publish.outcome == Outcome::kAcknowledged && !publish.clears &&
            publish.invoked_ns > subscription.since_ns &&
            subscription.filter.covers(publish.topic) &&
            bench.facts.copy(reader_of(subscription), publisher, sequence).count == 0) {
          bench.verdict.violated({Invariant::kNoLoss, publish.answered_ns,
                                  bench.words.publish(publisher, sequence) + ", never came to " +
                                      bench.words.reader(subscription) + "; " +
                                      bench.words.fault_before(publish.answered_ns)});
        }
      }
    }
  }
};

}  // namespace

std::unique_ptr<Rule> make_loss_rule() { return std::make_unique<LossRule>(); }

}  // namespace godwit::checker
