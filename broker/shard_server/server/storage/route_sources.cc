#include "broker/shard_server/server/storage/route_sources.h"

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void RouteSources::feed_fronts(LocalShard& local, Answers& answers) {
  if (local.kept || local.known.follows_outline()) {
    end_kept_copy(local, answers);
    return;
  }
  const shard::Effects& effects = local.replica->effects();
  const std::uint16_t thread_count = shards_.identity().thread_count;
  if (local.leadership || !planted(Mutant::kRoutesOnlyAtLeader)) {
    tell_routes(local.id, effects, thread_count, answers);
  }
  if (local.leadership || !planted(Mutant::kRetainedOnlyAtLeader)) {
    tell_retained(local.id, effects, thread_count, answers);
  }
}

void RouteSources::keep_copy(LocalShard& local, raft::LogIndex until) {
  if (local.kept || local.known.follows_outline()) {
    return;
  }
  if (auto copy = front_copy_of(local.replica->shard())) {
    local.kept = {*std::move(copy), until};
  } else {
    shards_.fail_with(group_of(local.id), copy.error().text);
  }
}

void RouteSources::end_kept_copy(LocalShard& local, Answers& answers) {
  if (!local.kept || local.replica->applied() < local.kept->until) {
    return;
  }
  const auto replaced =
      replace_front_copy(std::exchange(local.kept, std::nullopt)->copy, local.replica->shard(),
                         shards_.identity().thread_count, answers);
  if (!replaced) {
    shards_.fail_with(group_of(local.id), replaced.error().text);
  }
}

// --- replica or outline --------------------------------------------------------------------------

void RouteSources::follow_votes(Answers& answers) {
  shards_.for_each_busy([&](LocalShard& local) {
    const raft::ReplicaId id = shards_.driver().find_group(group_of(local.id))->replica;
    const bool stays = !shards_.identity().is_spread || local.replica->configuration().is_voter(id);
    if (local.leadership || (stays && local.replica->applied() >= local.outline_until)) {
      use_replica(local, answers);
    } else {
      use_outline(local, answers);
    }
  });
}

void RouteSources::use_outline(LocalShard& local, Answers& answers) {
  KnownShard& known = local.known;
  if (known.follows_outline()) {
    return;
  }
  const bool is_exact = !local.kept;
  keep_copy(local, local.replica->applied());
  KeptCopy kept = std::exchange(local.kept, std::nullopt).value_or(KeptCopy());
  if (planted(Mutant::kOutlineBeginsEmpty)) {
    take_back(local.id, std::exchange(kept, {}).copy, shards_.identity().thread_count, answers);
  }
  known.outline().take_over(kept, is_exact, shards_.now());
  known.outline().know(known.last_epoch(), is_exact ? known.witnesses() : std::vector<NodeId>());
  known.follow(nullptr);
  changed_.push_back(local.id);
}

void RouteSources::use_replica(LocalShard& local, Answers& answers) {
  KnownShard& known = local.known;
  if (!known.follows_outline()) {
    return;
  }
  local.kept = known.outline().hand_over();
  if (planted(Mutant::kReplicaTakesOverEarly)) {
    local.kept->until = {};
  }
  if (const auto& clock = known.outline().clock()) {
    local.replica->hear_time(*clock, shards_.now());  // A quiet shard has no new entry (P-14).
  }
  known.follow(local.replica.get());
  end_kept_copy(local, answers);
  if (!local.kept) {
    known.await_fronts(answers);  // The replica may have routes that the outline had not.
  }
  changed_.push_back(local.id);
}

}  // namespace godwit::shard_server
