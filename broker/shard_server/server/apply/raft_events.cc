#include "broker/shard_server/server/apply/raft_events.h"

namespace godwit::shard_server {

void RaftEvents::role_changed(raft::GroupId group, const raft::RoleChange& change) {
  if (change.role == raft::RoleName::kLeader) {
    needs_.members.wake();
  }
  if (group == membership::kMetaGroup) {
    return;
  }
  LocalShard& local = needs_.shards.at(shard_of(group));
  holdings_changed_ = true;  // Only its leader counts a shard's sessions.
  needs_.balancer.role_changed(local.id, change);
  if (change.role == raft::RoleName::kLeader) {
    needs_.storage.sources().use_replica(local, needs_.router.to_fronts());
    needs_.proposer.lead(local);
    local.client.serve(needs_.shards.identity().node, needs_.router.to_fronts());
    needs_.lanes.leads(local);
    needs_.performer.resend_wills(local);
  } else {
    local.step_down(needs_.router.to_fronts());
    if (!local.known.follows_outline()) {
      needs_.outlines.follow_leader(local.known);
    }
  }
  needs_.outlines.announce(local);
}

void RaftEvents::apply(raft::GroupId group, const raft::Entry& entry,
                       const raft::Configuration& configuration) {
  if (!needs_.shards.failure().empty()) {
    return;
  }
  if (group == membership::kMetaGroup || entry.kind == raft::EntryKind::kConfiguration) {
    needs_.members.wake();
  }
  if (group == membership::kMetaGroup) {
    if (const auto applied = needs_.storage.meta().apply(entry, configuration); !applied) {
      needs_.shards.fail_with(group, applied.error().text);
    }
    return;
  }
  LocalShard& local = needs_.shards.at(shard_of(group));
  if (const auto applied = needs_.applier.apply(local, entry, configuration); !applied) {
    needs_.shards.fail_with(group, applied.error().text);
    return;
  }
  holdings_changed_ = true;
  needs_.storage.follow_payloads(*local.replica);
}

raft::LogIndex RaftEvents::durable(raft::GroupId group) {
  return group == membership::kMetaGroup ? needs_.storage.meta().saved_index()
                                         : needs_.shards.replica(shard_of(group)).saved_index();
}

std::optional<raft::InstallSnapshot> RaftEvents::snapshot(raft::GroupId group) {
  return needs_.storage.open_snapshot(group);
}

void RaftEvents::install(raft::GroupId group, const raft::InstallSnapshot& snapshot) {
  if (!needs_.shards.failure().empty()) {
    return;
  }
  needs_.storage.install(group, snapshot, needs_.router.to_fronts());
  needs_.members.wake();
  if (group != membership::kMetaGroup && needs_.shards.failure().empty()) {
    needs_.leases.applied(needs_.shards.at(shard_of(group)), needs_.router, needs_.shards.now());
    holdings_changed_ = true;
  }
}

void RaftEvents::read_ready(raft::GroupId group, raft::ReadToken token) {
  needs_.barriers.read_ready(shard_of(group), token);
}

void RaftEvents::read_lost(raft::GroupId /*group*/, raft::ReadToken token) {
  needs_.barriers.read_lost(token);
}

}  // namespace godwit::shard_server
