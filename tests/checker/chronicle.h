// Histories of a made-up broker, for the tests of the judge: a sound one, in which single events
// can be changed, and pieces to make others of.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/checker/event.h"
#include "tests/checker/judge/judge.h"

namespace godwit::checker {

// What client 0 publishes over its first connection, at the first node.
[[nodiscard]] Event message(std::uint32_t sequence, std::uint8_t qos,
                            Topic topic = {TopicKind::kLive, 1});

class Chronicle {
 public:
  // All times are milliseconds from the begin; what is added later may lie before.
  Chronicle& add(std::uint64_t ms, Event event);
  // With CONNACK.
  Chronicle& connect(std::uint64_t ms, const Event& who);
  Chronicle& close(std::uint64_t ms, const Event& who);
  // With SUBACK.
  Chronicle& subscribe(std::uint64_t ms, const Event& what);
  // With the answer, if there is one at that QoS.
  Chronicle& publish(std::uint64_t ms, const Event& what);
  // A copy of what was published goes to the connection of `to`.
  Chronicle& deliver(std::uint64_t ms, const Event& what, const Event& to);
  Chronicle& end(std::uint64_t ms);

  // One publisher, two subscribers, a shared group and wills, over the death of a node, with
  // repeats that have a cause. Nothing in it is wrong.
  static Chronicle sound();

  [[nodiscard]] std::vector<Event>& events() { return events_; }

  // How often an invariant is violated, and all that the judge says.
  [[nodiscard]] std::size_t count(Invariant invariant) const { return verdict().count(invariant); }
  [[nodiscard]] std::string told() const;

 private:
  [[nodiscard]] Verdict verdict() const;

  std::vector<Event> events_;
};

inline constexpr Event kPublisher{.node = 1, .client = 0, .connection = 1};

}  // namespace godwit::checker
