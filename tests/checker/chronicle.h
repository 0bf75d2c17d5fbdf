// Histories of an imaginary broker, for the tests of the judge: a correct history in which single
// events can be changed, and pieces from which to build others.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/checker/event.h"
#include "tests/checker/judge/judge.h"

namespace godwit::checker {

// Returns a message that client 0 publishes over its first connection, at the first node.
[[nodiscard]] Event message(std::uint32_t sequence, std::uint8_t qos,
                            Topic topic = {TopicKind::kLive, 1});

class Chronicle {
 public:
  // All times are milliseconds from the start. Events may be added in any order.
  Chronicle& add(std::uint64_t ms, Event event);
  // Adds a CONNECT and its CONNACK.
  Chronicle& connect(std::uint64_t ms, const Event& who);
  Chronicle& close(std::uint64_t ms, const Event& who);
  // Adds a SUBSCRIBE and its SUBACK.
  Chronicle& subscribe(std::uint64_t ms, const Event& what);
  // Adds a PUBLISH and its answer, if that QoS has one.
  Chronicle& publish(std::uint64_t ms, const Event& what);
  // Adds a delivery of `what` to the connection of `to`.
  Chronicle& deliver(std::uint64_t ms, const Event& what, const Event& to);
  Chronicle& end(std::uint64_t ms);

  // Returns a correct history with one publisher, two subscribers, a shared group and wills. A node
  // dies in it, and its repeats have a cause.
  static Chronicle sound();

  [[nodiscard]] std::vector<Event>& events() { return events_; }

  // These return the number of violations of an invariant, and the judge's whole report.
  [[nodiscard]] std::size_t count(Invariant invariant) const { return verdict().count(invariant); }
  [[nodiscard]] std::string told() const;

 private:
  [[nodiscard]] Verdict verdict() const;

  std::vector<Event> events_;
};

inline constexpr Event kPublisher{.node = 1, .client = 0, .connection = 1};

}  // namespace godwit::checker
