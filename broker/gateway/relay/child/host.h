// The Host is the child without its system calls: the node's frames go in, and frames for the node
// come out. A turn visits only the peers that have a frame or a deadline. Thread: one.
#pragma once

#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/telemetry/metrics.h"
#include "broker/gateway/relay/child/guest.h"

namespace godwit::child {

// Returns the metrics that the host counts, in the order of their numbers in Kind::kCount.
[[nodiscard]] std::vector<MetricName> metric_names();

class Host {
 public:
  Host(amqp::Settings settings, std::size_t memory_bytes_max, Random& random)
      : shared_{std::move(settings)}, budget_bytes_(memory_bytes_max / 2), random_(random) {}

  // Takes bytes of the node, if any, and handles deadlines. The caller must send all of the result
  // before the next turn.
  [[nodiscard]] ByteView turn(ByteView input, Instant now);
  [[nodiscard]] Instant next_deadline() const {
    return timers_.empty() ? kNever : timers_.begin()->first;
  }

 private:
  struct Entry {
    Entry(Guest::Shared& shared, relay::PeerId id, amqp::Origin origin)
        : guest(shared, id, std::move(origin)) {}
    Guest guest;
    Instant armed = kNever;  // The timer may be earlier than the guest's deadline.
    std::size_t memory_bytes = 0;
    bool is_due = false;
  };

  void take(const relay::Frame& frame);
  Guest& wake(relay::PeerId id, Entry& entry);
  void advance(relay::PeerId id, Entry& entry);
  void evict_largest();
  void remove(relay::PeerId id);
  void report_counts();

  Guest::Shared shared_;
  // The guests may hold this much. The rest is for Proton, passing copies and the allocator.
  const std::size_t budget_bytes_;
  std::size_t memory_bytes_ = 0;  // This is the sum over all entries.
  Random& random_;
  relay::FrameReader reader_;
  std::unordered_map<relay::PeerId, Entry> guests_;
  std::set<std::pair<Instant, relay::PeerId>> timers_;
  std::vector<relay::PeerId> due_;
};

}  // namespace godwit::child
