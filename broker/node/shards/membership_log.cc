#include "broker/node/shards/membership_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/shard_server/server/local_shards.h"
#include "cluster/membership/spread/progress.h"

namespace godwit::node {

using membership::Condition;

void MembershipLog::start(const membership::Record& record, bool has_remains) {
  record_ = record;
  if (has_remains) {
    log_.warn("store_has_remains",
              {{"detail",
                "the store has lost the record of its membership, so the rest of it is not used. "
                "It is removed when the other nodes admit this one anew. Check the disk"}});
  } else if (record.has_data) {
    log_.info("cluster_forming",
              {{"detail",
                "this node has run alone; it founds a cluster with its data and lets clients in "
                "when the other two of cluster.members run with empty directories"}});
  } else if (!record.state) {
    log_.info("cluster_forming",
              {{"detail",
                "this node has no data; it asks the members, and lets clients in when they have "
                "admitted it or founded a cluster with it"}});
  }
}

void MembershipLog::found(std::span<const shard_server::FoundReplica> replicas) const {
  const auto is_damaged = [](const auto& replica) { return !replica.damage.empty(); };
  if (const auto first = std::ranges::find_if(replicas, is_damaged); first != replicas.end()) {
    log_.warn("replicas_damaged",
              {{"count", std::to_string(std::ranges::count_if(replicas, is_damaged))},
               {"first", shard_server::name_of(first->group)},
               {"what", first->damage},
               {"detail",
                "these replicas take no part. Each is copied anew as soon as the other nodes are "
                "a majority without it; until then its rows are kept. Check the disk"}});
  }
}

void MembershipLog::changed(const membership::Record& record) {
  const membership::Record former = std::exchange(record_, record);
  if (former.state) {
    compare(*former.state, record.state.value());
    compare_edges(*former.state, *record.state);
    if (record.state->is_spread()) {
      compare_rings(*former.state, *record.state);
      compare_replicas(*former.state, *record.state);
    }
  } else if (is_edge(record.node)) {
    log_.info("edge_admitted", {{"id", std::to_string(record.node.value())}});
  } else if (record.state && record.node.value() <= record.state->founders) {
    log_.info("cluster_formed", {{"nodes", std::to_string(record.state->nodes.size())}});
  } else if (record.state) {
    log_.info("node_admitted", {{"id", std::to_string(record.node.value())},
                                {"detail", record.state->is_spread()
                                               ? "this node gets its share of the shards"
                                               : "this node copies all shards from the others"}});
  }
}

void MembershipLog::level_raised(std::uint32_t level) const {
  log_.warn("cluster_level_raised",
            {{"to", std::to_string(level)},
             {"detail", "versions below this feature level no longer start with this store"}});
}

void MembershipLog::compare(const membership::State& former, const membership::State& state) const {
  if (state.level() > former.level()) {
    level_raised(state.level());
  }
  for (const membership::Node& node : state.nodes) {
    const membership::Node* before = former.find(node.address);
    const std::string id = std::to_string(node.id.value());
    if (before == nullptr) {
      log_.info("node_added", {{"address", node.address}, {"id", id}});
    } else if (before->id != node.id) {
      log_.warn("node_replaced", {{"address", node.address},
                                  {"former_id", std::to_string(before->id.value())},
                                  {"id", id}});
    } else if (node.is_retiring && !before->is_retiring) {
      log_.info("node_removing", {{"address", node.address}, {"id", id}});
    }
  }
  for (const membership::Node& node : former.nodes) {
    if (state.find(node.address) == nullptr) {
      log_.info("node_removed",
                {{"address", node.address}, {"id", std::to_string(node.id.value())}});
    }
  }
  if (const std::size_t votes = state.votes_of(record_.node);
      votes != former.votes_of(record_.node)) {
    log_.info("votes_moved", {{"from", std::to_string(former.votes_of(record_.node))},
                              {"to", std::to_string(votes)},
                              {"groups", std::to_string(state.placement.size())}});
  }
}

void MembershipLog::compare_rings(const membership::State& former,
                                  const membership::State& state) const {
  if (former.copies != state.copies) {
    log_.warn("copies_changed", {{"copies", std::to_string(state.copies)}});
  }
  if (!former.is_spread()) {
    log_.warn("cluster_spread", {{"detail", state.copies == membership::kVoters
                                                ? "each shard has three copies from now on"
                                                : "each shard has five copies from now on"}});
    return;
  }
  for (const membership::Node& node : state.nodes) {
    if (former.is_in_ring(node.id) && !state.is_in_ring(node.id) && !node.is_retiring) {
      log_.warn("node_given_up",
                {{"address", node.address},
                 {"detail",
                  "it has been away for cluster.recopy_after_seconds, so other nodes get its "
                  "replicas. Start it, or use `godwit cluster remove NODE`"}});
    }
  }
}

void MembershipLog::compare_replicas(const membership::State& former,
                                     const membership::State& state) const {
  std::vector<std::string> added;
  std::vector<std::string> dropped;
  for (std::uint32_t index = 0; index < state.placement.size(); ++index) {
    const raft::GroupId group(index);
    const bool had = former.replica_on(group, record_.node) != raft::ReplicaId();
    if (had != (state.replica_on(group, record_.node) != raft::ReplicaId())) {
      (had ? dropped : added)
          .push_back(group == membership::kMetaGroup
                         ? "meta"
                         : std::to_string(shard_server::shard_of(group).value()));
    }
  }
  const std::size_t before = replicas_to_move(former);
  const std::size_t left = replicas_to_move(state);
  if (before == 0 && left > 0) {
    log_.info("moves_started", {{"replicas", std::to_string(left)}});
  }
  if (!added.empty()) {
    log_.info("replicas_added", {{"shards", fmt::to_string(fmt::join(added, ","))}});
  }
  if (!dropped.empty()) {
    log_.info("replicas_dropped", {{"shards", fmt::to_string(fmt::join(dropped, ","))}});
  }
  if (before > 0 && left == 0) {
    log_.info("moves_finished",
              {{"replicas_here", std::to_string(state.replicas_of(record_.node))}});
  }
}

void MembershipLog::compare_edges(const membership::State& former,
                                  const membership::State& state) const {
  for (const membership::Node& edge : former.edges) {
    if (state.find_edge(edge.id) == nullptr) {
      log_.info("edge_removed",
                {{"address", edge.address}, {"id", std::to_string(edge.id.value())}});
    }
  }
  for (const membership::Node& edge : state.edges) {
    if (former.find_edge(edge.id) == nullptr) {
      log_.info("edge_added", {{"address", edge.address}, {"id", std::to_string(edge.id.value())}});
    }
  }
}

void MembershipLog::look(const std::optional<membership::Wait>& wait, Instant now) {
  if (const bool is_new = std::exchange(wait_, wait) != wait;
      !wait || (!is_new && now < next_wait_line_)) {
    return;
  }
  next_wait_line_ = now + kWaitInterval;
  const std::string& address = wait->address;
  log_.warn("cluster_waits", {{"reason", name_of(wait->obstacle)},
                              {"address", address},
                              {"detail", describe(wait->obstacle, address)}});
}

void MembershipLog::look(const membership::Report& own, Instant now) {
  const auto whole = std::ranges::count_if(own.replicas, membership::is_whole);
  const auto missing = std::ranges::count(own.replicas, Condition::kMissing);
  const auto due = std::ssize(own.replicas) - std::ranges::count(own.replicas, Condition::kAbsent);
  const auto copying = due - whole - missing;
  if (!copy_ && copying > 0) {
    copy_ = {now, now + kProgressInterval, own.copied_bytes};
    log_.info("copy_started", {{"replicas", std::to_string(copying)}});
  }
  if (!copy_ || (copying > 0 && now < copy_->next_line)) {
    return;
  }
  const std::string bytes = std::to_string(own.copied_bytes - copy_->bytes_before);
  const std::string seconds = std::to_string((now - copy_->since) / std::chrono::seconds(1));
  if (copying == 0) {
    copy_.reset();
    log_.info("copy_finished", {{"bytes", bytes}, {"seconds", seconds}});
    return;
  }
  copy_->next_line = now + kProgressInterval;
  const auto voting = std::ranges::count(own.replicas, Condition::kVotes);
  log_.info("copy_progress", {{"whole", std::to_string(whole)},
                              {"voting", std::to_string(voting)},
                              {"replicas", std::to_string(due)},
                              {"bytes", bytes},
                              {"seconds", seconds}});
}

}  // namespace godwit::node
