// These functions of NodeShards raise the feature level of a cluster, or of a node that is alone.
#include <algorithm>
#include <cstdlib>

#include "base/os/exit_code.h"
#include "broker/node/shards/node_shards.h"
#include "cluster/membership/contacts/rise.h"

namespace godwit::node {
namespace {

admin::LevelRise raise_cluster_level(shard_server::MembershipDriver& members,
                                     std::uint32_t target) {
  if (!members.takes_part()) {
    return {.hindrance = "This node is no member of a cluster yet. Ask one that is ready."};
  }
  const membership::State& state = *members.membership().record().state;
  const membership::Peers peers = members.membership().peers();
  if (state.level() >= target) {
    // A member that is down has marked its store, and learns the level when it returns.
    const auto is_behind = [&](const membership::Node& node) {
      const membership::Report* report = report_of(state, peers, node);
      return report != nullptr && report->version < state.version;
    };
    return {.level = state.level(),
            .has_begun = true,
            .is_done = std::ranges::none_of(state.members(), is_behind)};
  }
  members.promise_level(target);
  const auto wait = hindrance_of_rising(state, peers, target);
  return {
      .level = state.level(),
      .has_begun = std::max(members.level_to_mark(), promises_of(state, peers).highest) >= target,
      .hindrance = wait ? describe(wait->obstacle, wait->address) : ""};
}

}  // namespace

admin::LevelRise NodeShards::raise_level(std::uint32_t target) {
  if (store_.on_disk() == nullptr) {
    return {.is_done = true};
  }
  if (!store_.plan().is_alone()) {
    return raise_cluster_level(shard_server_.members(), target);
  }
  const std::uint32_t level = shard_server_.shards().identity().level;
  if (level < target) {
    mark_or_exit(*store_.on_disk(), target, log_);
    shard_server_.shards().raise_level(target);
    cluster_.reach_level(target);
    membership_log_.level_raised(target);
  }
  return {.level = level, .has_begun = true, .is_done = level >= target};
}

void mark_or_exit(NodeStore& store, std::uint32_t level, const Log& log) {
  if (const auto marked = store.mark(level); !marked) {
    log.error("disk_failed", {{"what", marked.error().text}});
    std::_Exit(os::kExitDisk);
  }
}

}  // namespace godwit::node
