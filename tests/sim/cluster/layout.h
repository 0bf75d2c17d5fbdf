// Says which nodes a seed of the cluster simulator has, and with which limits they run.
#pragma once

#include <cstddef>
#include <cstdint>

#include "tests/sim/chance.h"
#include "tests/testkit/node_kit.h"
#include "tests/testkit/server_network.h"

namespace godwit::cluster_sim {

struct Layout {
  std::size_t storage_nodes = shard_server::kNodes;
  std::size_t edges = 0;  // They have the last places.
  std::uint32_t level = membership::kNewestLevel;
  shard_server::ServerLimits limits;
  bool is_spread = false;
  Duration recopy_after = std::chrono::minutes(10);

  [[nodiscard]] std::size_t places() const { return storage_nodes + edges; }
  [[nodiscard]] bool has_only_founders() const { return places() == shard_server::kNodes; }
  [[nodiscard]] bool loses_shards() const { return storage_nodes > shard_server::kNodes; }
};

inline Layout layout_of(std::uint64_t seed) {
  Layout layout{.limits = shard_server::limits_of_seed(seed)};
  sim::Chance chance(~seed);
  if (const std::uint64_t kind = seed % 13; kind == 2 || kind == 9) {
    layout.edges = 1 + chance.below(2);
  } else if (kind == 10) {
    layout.storage_nodes = membership::kEverywhereNodesMax;
    layout.edges = chance.below(2);
  } else if (kind == 5 || kind == 11) {
    layout.is_spread = true;
    layout.storage_nodes = 4 + chance.below(kind == 5 ? 1 : 4);
    layout.edges = chance.one_in(4) ? 1 : 0;
    layout.recopy_after = std::chrono::seconds(4 + chance.below(8));
  } else {
    layout.level = shard_server::level_of_seed(seed);
  }
  if ((layout.edges > 0 || layout.is_spread) && chance.one_in(2)) {
    layout.limits.outline_history_bytes_max = 1 + chance.below(1'000);
    layout.limits.outline_piece_bytes = 1 + chance.below(200);
  }
  if (seed % 5 != 0) {  // The clients here send few messages, and have small windows.
    layout.limits.straight_warm_up = 1;
    layout.limits.straight_window_min = 1;
  }
  return layout;
}

}  // namespace godwit::cluster_sim
