#include "broker/shard_server/members/member_probe.h"

#include <algorithm>
#include <string_view>

#include "cluster/membership/spread/progress.h"

namespace godwit::shard_server {

MemberProbe::MemberProbe(MetricSheet& sheet)
    : node_(&sheet.add({MetricKind::kGauge, "godwit_cluster_node_id",
                        "The id that the cluster has given to this node, or 0."})),
      version_(&sheet.add({MetricKind::kGauge, "godwit_cluster_version",
                           "Version of the members and their replicas, as this node knows it."})),
      level_(&sheet.add({MetricKind::kGauge, "godwit_cluster_level",
                         "The feature level that a version needs to be a node of this cluster."})),
      edges_(&sheet.add({MetricKind::kGauge, "godwit_cluster_edge_nodes",
                         "Edge nodes that are members of the cluster, as this node knows it."})),
      is_edge_(&sheet.add({MetricKind::kGauge, "godwit_node_is_edge",
                           "1 on an edge node, which holds connections and no replica."})),
      copies_(&sheet.add({MetricKind::kGauge, "godwit_cluster_copies",
                          "Copies that the cluster keeps of each shard."})),
      tolerated_(&sheet.add({MetricKind::kGauge, "godwit_cluster_failures_tolerated",
                             "Storage nodes that may fail now without stopping a shard."})),
      to_move_(&sheet.add({MetricKind::kGauge, "godwit_cluster_replicas_to_move",
                           "Replicas that are still to move to other nodes."})),
      made_(&sheet.add({MetricKind::kCounter, "godwit_replicas_renewed_total",
                        "Empty replicas that this node has made in place of lost ones."})),
      dropped_(&sheet.add({MetricKind::kCounter, "godwit_replicas_dropped_total",
                           "Replicas that this node has deleted because others have them."})),
      votes_moved_(&sheet.add({MetricKind::kCounter, "godwit_cluster_vote_changes_total",
                               "Changes of a group's voters that this node has begun."})) {
  constexpr std::array<std::string_view, membership::kConditions> kConditionNames{
      "voting", "learning", "receiving", "missing", "following", "absent"};
  for (std::size_t one = 0; one < replicas_.size(); ++one) {
    replicas_.at(one) = &sheet.add({MetricKind::kGauge, "godwit_replicas",
                                    "This node's replicas of the shards and of the meta group.",
                                    "condition", kConditionNames.at(one)});
  }
  for (std::size_t one = 0; one < waits_.size(); ++one) {
    const std::string_view name = name_of(static_cast<membership::Obstacle>(one));
    waiting_.at(one) =
        &sheet.add({MetricKind::kGauge, "godwit_cluster_waiting",
                    "1 for the reason for which a change of members waits.", "reason", name});
    waits_.at(one) = &sheet.add({MetricKind::kCounter, "godwit_cluster_waits_total",
                                 "Times that a change of members began to wait.", "reason", name});
  }
}

void MemberProbe::has(const membership::Record& record) {
  node_->set(static_cast<std::int64_t>(record.node.value()));
  version_->set(static_cast<std::int64_t>(record.state ? record.state->version : 0));
  edges_->set(record.state ? std::ssize(record.state->edges) : 0);
  level_->set(record.state ? record.state->level() : 0);
  if (const auto& state = record.state) {
    copies_->set(
        static_cast<std::int64_t>(state->is_spread() ? state->copies : state->nodes.size()));
    to_move_->set(static_cast<std::int64_t>(replicas_to_move(*state)));
  }
}

void MemberProbe::has(std::span<const membership::Condition> replicas) {
  for (std::size_t one = 0; one < replicas_.size(); ++one) {
    replicas_.at(one)->set(std::ranges::count(replicas, static_cast<membership::Condition>(one)));
  }
}

void MemberProbe::waits(const std::optional<membership::Wait>& wait) {
  if (wait == wait_) {
    return;
  }
  if (wait_) {
    waiting_.at(static_cast<std::size_t>(wait_->obstacle))->set(0);
  }
  if (wait) {
    waiting_.at(static_cast<std::size_t>(wait->obstacle))->set(1);
    waits_.at(static_cast<std::size_t>(wait->obstacle))->increment();
  }
  wait_ = wait;
}

}  // namespace godwit::shard_server
