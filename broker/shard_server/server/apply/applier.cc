#include "broker/shard_server/server/apply/applier.h"

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

Result<void, shard::ApplyError> Applier::apply(LocalShard& local, const raft::Entry& entry,
                                               const raft::Configuration& configuration) const {
  const Instant now = needs_.shards.now();
  if (auto applied = local.replica->apply(entry, configuration, now); !applied) {
    return applied;
  }
  const bool is_late = planted(Mutant::kRoutesComeLate) && needs_.router.handover() != nullptr;
  needs_.sources.feed_fronts(local,
                             is_late ? needs_.router.handover()->late : needs_.router.to_fronts());
  Answers done;
  if (local.leadership) {
    local.leadership->applied(entry.position(), now, done);
  }
  if (needs_.shards.identity().is_clustered) {
    needs_.leases.applied(local, needs_.router, now);
    needs_.outlines.applied(local, now);
  }
  // A successor may have applied a former leader's last entries as a follower, without counting.
  if (local.leadership ||
      (entry.position().term == local.led_term && !planted(Mutant::kOnlyLeaderCounts))) {
    needs_.probe.applied(local.replica->effects());
  }
  if (local.leadership) {
    local.leadership->entry_times().applied(entry.position().index, now, needs_.probe);
    needs_.performer.perform(local, local.replica->effects());
    needs_.router.send(done);
  }
  return {};
}

}  // namespace godwit::shard_server
