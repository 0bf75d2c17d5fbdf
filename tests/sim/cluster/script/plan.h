// The Plan says which nodes a run has. It is the first line of the script.
#pragma once

#include <algorithm>

#include "base/encoding/siphash.h"
#include "cluster/membership/features.h"
#include "tests/sim/cluster/script/script.h"

namespace godwit::cluster_sim {

struct Plan {
  [[nodiscard]] std::size_t places() const { return room + edges; }

  // It decides which names share a shard.
  [[nodiscard]] HashKey placement_key() const { return {seed, 4}; }

  Line line;
  std::uint64_t seed = line.number("seed");     // Links, disks, threads and clients draw from it.
  std::size_t nodes = line.number("nodes", 3);  // So many storage nodes start; one runs alone.
  std::size_t room = std::max(nodes, line.number("room"));  // So many places are for storage nodes.
  std::size_t edges = line.number("edges");                 // They have the last places.
  std::uint16_t shards = static_cast<std::uint16_t>(line.number("shards", 3));
  std::uint32_t level = static_cast<std::uint32_t>(line.number("level", membership::kNewestLevel));
  Duration tick = line.time("tick", 20);  // A message between nodes takes at least so long.
};

}  // namespace godwit::cluster_sim
