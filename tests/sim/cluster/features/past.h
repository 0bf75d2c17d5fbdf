// A SimPast has a history of `$past/#`, a writer of direct and delayed messages, and two readers
// that resume by their positions. No other client matches these topics, so it judges them by itself
// (docs/history.md, docs/delayed.md). It needs feature level 4.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/cluster/features/connector.h"
#include "tests/sim/cluster/features/peers.h"

namespace godwit::cluster_sim {

class SimPast {
 public:
  struct Setup {
    std::uint64_t seed = 0;
    HashKey placement_key;
    std::uint8_t parts = 1;
    std::uint32_t kept_max = 0;  // With 0 nothing is trimmed.
    std::size_t count = 0;       // So many messages are written,
    Duration every{};            // with this pause.
    std::size_t payload_bytes = 0;
    bool is_exactly_once = false;
    Duration skew{};  // A wall clock may be so wrong.
  };

  SimPast(const Setup& setup, Crowd::Nodes nodes);
  ~SimPast();

  void tick(Instant now);
  void process_ended(std::size_t place);
  // Returns who still waits for what; empty means nobody.
  [[nodiscard]] std::string look_at_waits() const;
  struct Excuses {
    // Says whether a message that was sent and has arrived at these times may be so early.
    std::function<bool(Instant sent, Instant arrived, Duration by)> may_be_early;
    // Says whether a message may have been refused between these times.
    std::function<bool(Instant sent, Instant resent)> may_be_refused;
  };
  // Returns the first broken promise, or an empty text.
  [[nodiscard]] std::string complaint(const Excuses& excuses) const;

 private:
  struct Sent {
    std::string topic;
    Duration delay{};  // It is negative for a message without one.
    Instant at;
    Instant resent = kNever;
    Instant acknowledged = kNever;
  };
  class Writer;
  class Reader;

  [[nodiscard]] std::string complaint_about(const Reader& reader, const Excuses& excuses) const;

  const Setup setup_;
  Crowd crowd_;
  std::deque<std::pair<SimConnector, std::size_t>> keepers_;  // Each has the place of its node.
  bool is_kept_ = false;
  std::vector<Sent> sent_;  // The index is in the payload.
  std::unique_ptr<Writer> writer_;
  std::vector<std::unique_ptr<Reader>> readers_;
};

}  // namespace godwit::cluster_sim
