// Chooses the I/O thread that gets the next connection.
//
// Clients that exchange messages are cheapest on one thread: a message between two threads costs a
// wake-up and a copy. So `gather` fills the first thread as long as it has time to spare, and
// spreads only the load that one thread should not carry.
//
// Owner: the distributor. Thread: the distributor's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace godwit::net {

enum class PlacementRule : std::uint8_t {
  kGather,  // The first thread, until it is busy or there are too many connections; then kSpread.
  kSpread,  // The thread with the fewest connections; ties are broken round-robin.
};

struct PlacementSettings {
  PlacementRule rule = PlacementRule::kGather;
  // Connections are spread once the whole process has this many.
  std::size_t gather_connections_max = 256;
  // The threads before this one get no connections, and the rule takes this one for the first.
  std::uint16_t first_thread = 0;
};

// The first I/O thread is the exchange of the shard threads. It is kept free of clients if at least
// two threads remain for them.
[[nodiscard]] constexpr std::uint16_t first_thread_for_clients(std::size_t io_threads,
                                                               std::size_t shard_threads) {
  return shard_threads > 1 && io_threads >= 3 ? 1 : 0;
}

// The load of a thread at the time when a connection is placed.
struct ThreadLoad {
  std::size_t connections = 0;  // Includes connections that are on their way to the thread.
  bool busy = false;            // The thread has little time to spare.
};

class Placement {
 public:
  explicit Placement(const PlacementSettings& settings) : settings_(settings) {}

  // Returns an index into `threads`, which must include `first_thread`.
  [[nodiscard]] std::size_t next(std::span<const ThreadLoad> threads);

 private:
  [[nodiscard]] bool gathers(std::span<const ThreadLoad> threads) const;
  [[nodiscard]] std::size_t least_loaded(std::span<const ThreadLoad> threads);

  const PlacementSettings settings_;
  std::size_t turn_ = 0;  // Index at which the search for the least loaded thread begins.
};

}  // namespace godwit::net
