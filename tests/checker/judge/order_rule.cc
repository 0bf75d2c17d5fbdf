#include <map>
#include <tuple>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

// Members of a shared group read in parallel, so their messages have no order. A resent or retained
// message may be older than the messages before it.
class OrderRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    const bool has_order =
        event.topic.kind != TopicKind::kShared && event.topic.kind != TopicKind::kWill;
    if (event.what != What::kDelivered || event.former || event.retain || !has_order) {
      return;
    }
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    if (publish == nullptr || came_late_rightly(event, *publish, bench.facts)) {
      return;
    }
    std::uint32_t& newest = newest_[{event.client, event.publisher, event.topic, publish->qos}];
    if (event.sequence < newest) {
      bench.verdict.violated(
          {Invariant::kOrder, event.at_ns,
           "client " + std::to_string(event.client) + " got at " + bench.words.time(event.at_ns) +
               " " + bench.words.publish(event.publisher, event.sequence) + " behind message " +
               std::to_string(newest) + "; " + bench.words.fault_before(event.at_ns)});
    } else {
      newest = event.sequence;
    }
  }

 private:
  // Returns whether the message came before, or its first attempt may have been lost: at QoS 0,
  // with a clean session that ended, before SUBACK, or by expiry. The publisher's resend then
  // rightly arrives after later messages.
  static bool came_late_rightly(const Event& event, const Publish& publish, const Facts& facts) {
    const Subscription* its = facts.subscription(event.client, event.topic);
    const bool can_lose = event.qos == 0 || its == nullptr || its->clean || its->since_ns == 0 ||
                          publish.invoked_ns < its->since_ns ||
                          event.topic.kind == TopicKind::kBrief;
    return facts.copy(event.client, event.publisher, event.sequence).count > 0 ||
           (can_lose && publish.repeats > 0);
  }

  // By client, publisher, topic and QoS of the publish.
  std::map<std::tuple<std::uint16_t, std::uint16_t, Topic, std::uint8_t>, std::uint32_t> newest_;
};

}  // namespace

std::unique_ptr<Rule> make_order_rule() { return std::make_unique<OrderRule>(); }

}  // namespace godwit::checker
