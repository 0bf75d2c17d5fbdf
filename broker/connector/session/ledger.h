// The counters of a connector, and the balance of its queue. The code is pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/telemetry/metrics.h"
#include "broker/connector/control.h"
#include "broker/mqtt/text/part.h"

namespace godwit::connector {

// A Tally counts what one connector has done on this node. The connector's thread writes it, and
// any thread may read it.
struct Tally {
  Metric delivered;
  Metric received;
  Metric rejected;
  Metric failures;
  Metric filtered;
  Metric lag;
  // These count the messages of QoS 0 that are not queued. Each ends in one of the other three.
  Metric qos0;
  Metric qos0_delivered;
  Metric qos0_filtered;
  Metric qos0_dropped;
  Metric skipped;  // The queue has passed over so many sequences.
};

// The shard has counted these messages over the life of the queue.
struct QueueCounts {
  std::uint64_t taken = 0;
  std::uint64_t waiting = 0;
  std::uint64_t rejected = 0;       // The connector has made their letters.
  std::uint64_t dead_lettered = 0;  // The shard has made their letters.
  std::uint64_t dropped = 0;
  std::uint64_t waiting_bytes = 0;
  std::uint64_t oldest_age_seconds = 0;
  std::uint64_t filtered = 0;
  std::uint64_t qos0_dropped = 0;  // These have found no room, and are not in `taken`.
  mqtt::Part part = {};
  bool is_history =
      false;  // The messages that are counted as waiting are then those that it keeps.
};

// `skipped` counts the sequences that the connector never saw, and is older than `counts`. It
// checks the shard: each of them must be a letter, or else is missing.
inline void draw_balance(const QueueCounts& counts, std::uint64_t skipped, Status& status) {
  const auto less = [](std::uint64_t from, std::uint64_t what) {
    return from - std::min(from, what);
  };
  status.taken = counts.taken;
  if (counts.is_history) {
    status.delivered = counts.taken;
    status.kept = counts.waiting;
    status.kept_bytes = counts.waiting_bytes;
    status.kept_seconds = counts.oldest_age_seconds;
    return;
  }
  status.waiting = counts.waiting;
  status.filtered = counts.filtered;
  status.dead = counts.rejected + counts.dead_lettered;
  status.missing = std::max(counts.dropped, less(skipped, counts.dead_lettered));
  status.delivered =
      less(status.taken, status.waiting + status.filtered + status.dead + status.missing);
  status.taken += counts.qos0_dropped;
  status.missing += counts.qos0_dropped;
  status.missing_qos0 = counts.qos0_dropped;
  status.waiting_bytes = counts.waiting_bytes;
  status.oldest_age_seconds = counts.oldest_age_seconds;
}

// Adds the messages of QoS 0 that have come to this owner without the queue.
inline void add_unqueued(const Tally& tally, Status& status) {
  const auto count = [](const Metric& one) { return static_cast<std::uint64_t>(one.read()); };
  const std::uint64_t delivered = count(tally.qos0_delivered);
  const std::uint64_t filtered = count(tally.qos0_filtered);
  const std::uint64_t dropped = count(tally.qos0_dropped);
  const std::uint64_t taken = std::max(count(tally.qos0), delivered + filtered + dropped);
  status.taken += taken;
  status.delivered += delivered;
  status.filtered += filtered;
  status.missing += dropped;
  status.missing_qos0 += dropped;
  status.waiting += taken - delivered - filtered - dropped;
}

}  // namespace godwit::connector
