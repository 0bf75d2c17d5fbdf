#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "tests/checker/judge/rule.h"
#include "tests/checker/message.h"

namespace godwit::checker {
namespace {

class DeliveryRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    if (event.what == What::kForeign) {
      constexpr std::array<const char*, 4> kDamages{"", "is none of this run's",
                                                    "has a wrong checksum", "has another topic"};
      report(Invariant::kNoPhantom, event, kDamages[event.reason % kDamages.size()], bench);
    }
    // Wills have a rule of their own.
    if (event.what != What::kDelivered || event.topic.kind == TopicKind::kWill) {
      return;
    }
    const Subscription* subscription = bench.facts.subscription(event.client, event.topic);
    const Publish* publish = bench.facts.publish(event.publisher, event.sequence);
    if (subscription == nullptr || publish == nullptr) {
      const char* why = publish == nullptr ? "was never published" : "was not subscribed to";
      report(Invariant::kNoPhantom, event, why, bench);
      return;
    }
    if (subscription->ended_ns > 0 && publish->invoked_ns > subscription->ended_ns) {
      report(Invariant::kNoPhantom, event, "was not subscribed to any more", bench);
    }
    check_shape(event, *publish, *subscription, bench);
    if (!event.former) {
      check_copies(event, *publish, *subscription, bench);
    }
  }

 private:
  static void check_shape(const Event& event, const Publish& publish,
                          const Subscription& subscription, Bench& bench) {
    if (event.topic != publish.topic || event.value != publish.value) {
      report(Invariant::kNoPhantom, event, "is not what was published under its number", bench);
    }
    // The granted QoS is unknown before SUBACK.
    const bool is_granted = subscription.since_ns > 0 && publish.invoked_ns > subscription.since_ns;
    if (is_granted && event.qos != std::min(publish.qos, subscription.qos)) {
      report(Invariant::kNoPhantom, event, "has a wrong QoS", bench);
    }
    if (event.retain && !is_retained(event.topic.kind)) {
      report(Invariant::kNoPhantom, event, "has RETAIN, and was not retained", bench);
    }
  }

  // QoS 2 allows one copy (MQTT-4.3.3). QoS 1 allows one more for each resend by the publisher, and
  // for each connection that ended after a delivery, since its acknowledgement may have been lost.
  void check_copies(const Event& event, const Publish& publish, const Subscription& subscription,
                    Bench& bench) {
    const Reader reader = reader_of(subscription);
    const Copy before = bench.facts.copy(reader, event.publisher, event.sequence);
    // A new subscription gets the retained message, even if the client has received it before.
    if (before.count == 0 || event.retain || before.was_kept) {
      return;
    }
    std::vector<Copy>& copies = again_[{reader, event.publisher, event.sequence}];
    copies.push_back(before);
    const auto lost = static_cast<std::size_t>(std::ranges::count_if(copies, [&](const Copy& copy) {
      return bench.facts.has_left(copy.client, copy.connection) ||
             (copy.client != event.client && was_out_of_reach(copy, publish, bench.facts));
    }));
    const auto fresh =
        static_cast<std::size_t>(std::ranges::count(copies, false, &Copy::duplicate));
    // The message is new to another member of the group, so DUP means nothing there.
    const bool hides_dup = !event.duplicate && subscription.group == 0 && fresh > publish.repeats;
    // MQTT-4.4.0-1: a resent message keeps its packet id.
    const bool has_other_id = event.duplicate && subscription.group == 0 && publish.repeats == 0 &&
                              event.packet_id != before.packet_id;
    if (event.qos == 2 || hides_dup || has_other_id || copies.size() > publish.repeats + lost) {
      report(subscription.group > 0 ? Invariant::kShared : Invariant::kOnce, event,
             "came " + std::to_string(before.count) + " times before, last to client " +
                 std::to_string(before.client) + " over its connection " +
                 std::to_string(before.connection),
             bench);
    }
  }

  // Returns whether the node of the copy's connection was paused or cut off. The other nodes then
  // had to consider the member gone, whether or not the member noticed.
  static bool was_out_of_reach(const Copy& copy, const Publish& publish, const Facts& facts) {
    const Connection* its = facts.connection(copy.client, copy.connection);
    return std::ranges::any_of(facts.faults(), [&](const Fault& fault) {
      const bool is_silence = fault.kind == FaultKind::kPause || fault.kind == FaultKind::kCut ||
                              fault.kind == FaultKind::kFlap;
      const bool is_over = fault.healed_ns > 0 && fault.healed_ns < publish.invoked_ns;
      return is_silence && !is_over && (fault.node == 0 || fault.node == its->node);
    });
  }

  static void report(Invariant invariant, const Event& event, const std::string& why,
                     Bench& bench) {
    bench.verdict.violated({invariant, event.at_ns,
                            "client " + std::to_string(event.client) + ", connection " +
                                std::to_string(event.connection) + ", node " +
                                std::to_string(event.node) + ", got at " +
                                bench.words.time(event.at_ns) + " at QoS " +
                                std::to_string(event.qos) + (event.duplicate ? " with DUP " : " ") +
                                bench.words.publish(event.publisher, event.sequence) + ": it " +
                                why + "; " + bench.words.fault_before(event.at_ns)});
  }

  // The earlier copies of messages that came more than once.
  std::map<std::tuple<Reader, std::uint32_t, std::uint32_t>, std::vector<Copy>> again_;
};

}  // namespace

std::unique_ptr<Rule> make_delivery_rule() { return std::make_unique<DeliveryRule>(); }

}  // namespace godwit::checker
