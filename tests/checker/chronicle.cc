#include "tests/checker/chronicle.h"

#include <algorithm>

namespace godwit::checker {
namespace {

Event as(What what, Event event) {
  event.what = what;
  return event;
}

}  // namespace

Event message(std::uint32_t sequence, std::uint8_t qos, Topic topic) {
  return {.qos = qos,
          .node = 1,
          .client = 0,
          .publisher = 0,
          .connection = 1,
          .sequence = sequence,
          .value = sequence,
          .topic = topic};
}

Chronicle& Chronicle::add(std::uint64_t ms, Event event) {
  event.at_ns = (ms + 1) * kMillisecond;
  const auto later = std::ranges::upper_bound(events_, event.at_ns, {}, &Event::at_ns);
  events_.insert(later, event);
  return *this;
}

Chronicle& Chronicle::connect(std::uint64_t ms, const Event& who) {
  return add(ms, as(What::kConnecting, who)).add(ms + 1, as(What::kConnected, who));
}

Chronicle& Chronicle::close(std::uint64_t ms, const Event& who) {
  return add(ms, as(What::kClosed, who));
}

Chronicle& Chronicle::subscribe(std::uint64_t ms, const Event& what) {
  Event answer = as(What::kSubscribed, what);
  answer.reason = what.qos;
  return add(ms, as(What::kSubscribing, what)).add(ms + 1, answer);
}

Chronicle& Chronicle::publish(std::uint64_t ms, const Event& what) {
  add(ms, as(What::kPublishing, what));
  return what.qos == 0 ? *this : add(ms + 5, as(What::kAnswered, what));
}

Chronicle& Chronicle::deliver(std::uint64_t ms, const Event& what, const Event& to) {
  Event event = as(What::kDelivered, what);
  event.client = to.client;
  event.connection = to.connection;
  event.node = to.node;
  event.qos = std::min(what.qos, to.qos);
  event.duplicate = to.duplicate;
  event.retain = to.retain;
  event.former = to.former;
  return add(ms, event);
}

Chronicle& Chronicle::end(std::uint64_t ms) {
  return add(ms, {.what = What::kFinish}).add(ms + 1, {.what = What::kEnd});
}

Verdict Chronicle::verdict() const {
  Judge judge;
  for (const Event& event : events_) {
    judge.see(event);
  }
  return judge.conclude();
}

std::string Chronicle::told() const {
  std::string all;
  const Verdict found = verdict();
  for (const Violation& violation : found.violations()) {
    all += std::string(name_of(violation.invariant)) + ": " + violation.text + "\n";
  }
  return all;
}

Chronicle Chronicle::sound() {
  constexpr Topic kLive{TopicKind::kLive, 1};
  constexpr Topic kShared{TopicKind::kShared, 1};
  const Event publisher{.node = 1, .client = 0, .connection = 1};
  const Event listener{.qos = 2, .node = 2, .client = 1, .connection = 1, .kept_seconds = 3600};
  const Event member{.qos = 2, .node = 2, .client = 2, .connection = 1, .kept_seconds = 3600};
  const Event other_member{.qos = 2, .node = 3, .client = 3, .connection = 1, .kept_seconds = 3600};
  Event listener_again = listener;
  listener_again.connection = 2;
  listener_again.node = 3;
  listener_again.present = true;

  Chronicle all;
  all.connect(0, publisher).connect(0, listener).connect(0, member).connect(0, other_member);
  all.subscribe(
      10, {.qos = 2, .client = 1, .connection = 1, .topic = {TopicKind::kLive, kEveryNumber}});
  for (const std::uint16_t client : {member.client, other_member.client}) {
    all.subscribe(10, {.qos = 2, .client = client, .connection = 1, .topic = kShared, .group = 1});
  }
  for (std::uint32_t i = 0; i < 30; ++i) {
    const std::uint64_t ms = 100 + 20 * i;
    const bool is_shared = i % 3 == 2;
    const Event message{.qos = static_cast<std::uint8_t>(1 + i % 2),
                        .node = 1,
                        .client = 0,
                        .publisher = 0,
                        .connection = 1,
                        .sequence = i + 1,
                        .value = i + 1,
                        .topic = is_shared ? kShared : kLive};
    all.publish(ms, message);
    // Several messages are always in flight.
    const std::uint64_t comes = ms + 100;
    if (is_shared) {
      all.deliver(comes, message, i % 2 == 0 ? member : other_member);
    } else {
      all.deliver(comes, message, comes < 390 ? listener : listener_again);
    }
  }
  all.add(390,
          {.what = What::kFault, .reason = static_cast<std::uint8_t>(FaultKind::kKill), .node = 2});
  all.close(392, listener).connect(394, listener_again).add(450, {.what = What::kHealed});
  return std::move(all.end(1000));
}

}  // namespace godwit::checker
