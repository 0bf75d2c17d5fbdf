// A Machine is one place of the world: a disk, a clock, and the process that runs there.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "tests/sim/chance.h"
#include "tests/sim/cluster/judge/history.h"
#include "tests/testkit/front_world.h"
#include "tests/testkit/world_shards.h"

namespace godwit::cluster_sim {

struct Machine {
  Machine(std::size_t its_place, std::uint64_t seed)
      : place(its_place), chance(sim::mix(seed) + its_place) {}

  [[nodiscard]] bool runs() const { return node != nullptr; }
  [[nodiscard]] bool moves() const { return runs() && frozen == 0; }
  [[nodiscard]] bool listens() const { return runs() && !stops_since; }
  [[nodiscard]] bool is_ready() const {
    return listens() && (!disk.is_clustered() || server().is_ready());
  }
  // Returns whether it runs as a storage node of a cluster.
  [[nodiscard]] bool takes_part() const {
    return runs() && disk.is_clustered() && !disk.is_edge && server().members().takes_part();
  }
  [[nodiscard]] shard_server::NodeKit& kit() const { return node->shards().kit(); }
  [[nodiscard]] shard_server::ShardServer& server() const { return kit().server(); }
  // Unlike the server's, this access makes no shard busy.
  [[nodiscard]] const shard_server::LocalShards& shards() const { return server().shards(); }
  [[nodiscard]] const membership::Record& record() const {
    return server().members().membership().record();
  }

  const std::size_t place;
  sim::Chance chance;
  shard_server::Disk disk;
  Instant clock;
  std::atomic<bool> space_is_low = false;
  std::shared_ptr<const access::Policy> policy;
  std::unique_ptr<testkit::FrontWorld> node;
  std::uint8_t lives = 0;
  bool is_wanted = false;            // A supervisor starts it, unless it is `down`.
  std::optional<NodeId> removed_as;  // Its disk says that this member was removed.
  std::optional<Instant> stops_since;
  bool has_stalled_thread = false;

  // These count the faults that last now.
  int down = 0;
  int frozen = 0;
  int stalls = 0;
  int isolated = 0;
  int hangs = 0;
  int full = 0;
  int drifts = 0;

  Instant synced_at = kNever;  // The gathered writes are done then.
  Trouble* absence = nullptr;
  Trouble* without_leaders = nullptr;
  testkit::FrontWorld::Reading refusals;
  std::int64_t refusals_seen = 0;
};

}  // namespace godwit::cluster_sim
