// These functions of NodeShards raise the feature level of a cluster, or of a node that is alone.
#include <algorithm>
#include <cstdlib>

#include "base/os/exit_code.h"
#include "broker/node/shards/node_shards.h"
#include "cluster/membership/plan.h"

namespace godwit::node {
namespace {

admin::LevelRise raise_cluster_level(shard_server::MembershipDriver& members) {
  if (!members.takes_part()) {
    return {.hindrance = "This node is no member of a cluster yet. Ask one that is ready."};
  }
  const membership::State& state = *members.membership().record().state;
  const membership::Peers peers = members.membership().peers();
  if (state.level() >= membership::kScaleLevel) {
    // A member that is down has marked its store, and learns the level when it returns.
    const auto is_behind = [&](const membership::Node& node) {
      const membership::Report* report = report_of(state, peers, node);
      return report != nullptr && report->version < state.version;
    };
    return {.level = state.level(),
            .has_begun = true,
            .is_done = std::ranges::none_of(state.nodes, is_behind)};
  }
  members.promise_level();
  const auto wait = hindrance_of_rising(state, peers);
  return {.level = state.level(),
          .has_begun = members.needs_mark() || count_promises(state, peers) > 0,
          .hindrance = wait ? describe(wait->obstacle, wait->address) : ""};
}

}  // namespace

admin::LevelRise NodeShards::raise_level() {
  if (store_.on_disk() == nullptr) {
    return {.is_done = true};
  }
  if (!store_.plan().is_alone()) {
    return raise_cluster_level(shard_server_.members());
  }
  const std::uint32_t level = shard_server_.shards().identity().level;
  if (level < membership::kScaleLevel) {
    mark_store();
    shard_server_.shards().raise_level(membership::kScaleLevel);
    cluster_.reach_scale_level();
    membership_log_.level_raised(membership::kScaleLevel);
  }
  return {.level = level, .has_begun = true, .is_done = level >= membership::kScaleLevel};
}

void NodeShards::mark_store() {
  NodeStore& disk = *store_.on_disk();
  if (disk.has_scale_mark()) {
    return;
  }
  if (const auto marked = disk.mark_scale_level(); !marked) {
    log_.error("disk_failed", {{"what", marked.error().text}});
    std::_Exit(os::kExitDisk);
  }
}

}  // namespace godwit::node
