// Draws up the balance of a connector's queue. The code is pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/connector/control.h"

namespace godwit::connector {

// The shard has counted these messages over the life of the queue.
struct QueueCounts {
  std::uint64_t taken = 0;
  std::uint64_t waiting = 0;
  std::uint64_t rejected = 0;       // The connector has made their letters.
  std::uint64_t dead_lettered = 0;  // The shard has made their letters.
  std::uint64_t dropped = 0;
  std::uint64_t waiting_bytes = 0;
  std::uint64_t oldest_age_seconds = 0;
};

// `skipped` counts the sequences that the connector never saw, and is older than `counts`. It
// checks the shard: each of them must be a letter, or else is missing.
inline void draw_balance(const QueueCounts& counts, std::uint64_t skipped, Status& status) {
  const auto less = [](std::uint64_t from, std::uint64_t what) {
    return from - std::min(from, what);
  };
  status.taken = counts.taken;
  status.waiting = counts.waiting;
  status.dead = counts.rejected + counts.dead_lettered;
  status.missing = std::max(counts.dropped, less(skipped, counts.dead_lettered));
  status.delivered = less(status.taken, status.waiting + status.dead + status.missing);
  status.waiting_bytes = counts.waiting_bytes;
  status.oldest_age_seconds = counts.oldest_age_seconds;
}

}  // namespace godwit::connector
