#include "broker/shard_server/members/stored_progress.h"

#include <algorithm>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

std::uint64_t counted_version(const membership::Record& record) {
  const bool may_drop = record.state && record.state->is_spread();
  return may_drop && !planted(Mutant::kProgressIgnoresDrops) ? record.state->version : 0;
}

}  // namespace

StoredProgress progress_at_start(const membership::Record& record,
                                 std::span<const FoundReplica> replicas) {
  StoredProgress progress{.version = counted_version(record)};
  for (const FoundReplica& one : replicas) {
    if (one.group == membership::kMetaGroup || is_elsewhere(record, one.group)) {
      continue;
    }
    if (!one.recovered.applied.configuration.is_member(one.id)) {
      return {progress.version, UINT64_MAX};
    }
    progress.entries += replica::end_of(one.recovered).index.value();
  }
  return progress;
}

StoredProgress progress_of(const membership::Record& record, const replica::Driver& driver) {
  StoredProgress progress{.version = counted_version(record)};
  for (std::uint32_t group = 1; record.state && group < record.state->placement.size(); ++group) {
    if (const raft::Raft* core = driver.find(raft::GroupId(group))) {
      progress.entries += std::min(core->commit(), core->log().durable()).value();
    }
  }
  return progress;
}

}  // namespace godwit::shard_server
