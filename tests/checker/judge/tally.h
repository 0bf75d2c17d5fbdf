// Counts the events of a run in parts: one before the first fault, and one from each fault to the
// next. A part in which too little happened proves nothing, and is reported.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/checker/judge/rule.h"

namespace godwit::checker {

struct Part {
  std::uint64_t acknowledged = 0;  // Publishes.
  std::uint64_t refused = 0;
  std::uint64_t deliveries = 0;
  std::uint64_t again = 0;    // Extra copies, with or without cause.
  std::uint64_t resumed = 0;  // Sessions.
  std::uint64_t kept = 0;     // Retained messages that were read.
  std::uint64_t wills = 0;
  std::uint64_t ended = 0;       // Connections.
  std::uint64_t cleared = 0;     // Retained messages.
  std::uint64_t repeated = 0;    // Publishes, with DUP.
  std::uint64_t again_held = 0;  // QoS 2 PUBLISH resent to a subscriber's new connection.
  std::uint64_t released = 0;    // PUBREL resent to a subscriber's new connection.
  std::uint64_t completed = 0;   // PUBREL resent by a publisher on a new connection.
  std::uint64_t wraps = 0;       // Wrap-arounds of packet ids.
  std::uint64_t claimed = 0;     // Sessions that another user asked for in vain.
  // The longest time until a publish was answered on the connection on which it was sent.
  std::uint64_t pause_ns = 0;
};

class Tally final : public Rule {
 public:
  // A fault must meet at least this many unanswered publishes, or it proves nothing.
  static constexpr std::uint32_t kInFlightLeast = 100;

  void see(const Event& event, Bench& bench) override;

  [[nodiscard]] const std::vector<Part>& parts() const { return parts_; }
  // Returns the reasons why the run proves too little, if any.
  [[nodiscard]] std::vector<std::string> weaknesses(const Facts& facts) const;

 private:
  static void see_answer(const Event& event, const Bench& bench, Part& part);
  static void see_delivery(const Event& event, const Bench& bench, Part& part);

  std::vector<Part> parts_ = std::vector<Part>(1);
};

}  // namespace godwit::checker
