#include "broker/shard_server/backup/backup_intake.h"

#include <vector>

#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/store_conversion.h"
#include "cluster/membership/state.h"
#include "cluster/replica/disk/commit_cycle.h"

namespace godwit::shard_server {

BackupIntake::BackupIntake(storage::Store& rows, storage::MarkerStore& markers,
                           const BackupHeader& header)
    : rows_(rows), markers_(markers), header_(header), content_(header.shard_count) {
  std::vector<replica::NewReplica> replicas;
  replicas.reserve(header.shard_count);
  for (std::uint16_t number = 0; number < header.shard_count; ++number) {
    replicas.push_back(
        {group_of(ShardId(number)), raft::ReplicaId(1), membership::first_configuration(1)});
  }
  replica::CommitCycle(rows, markers).create(replicas, {});
}

Result<void> BackupIntake::take(const BackupParser::Record& record) {
  storage::Batch batch;
  Result<void> taken = content_.take(record, batch);
  if (taken && !batch.empty()) {
    rows_.write(batch, storage::Sync::kNo);
  }
  return taken;
}

Result<void> BackupIntake::finish(records::ShardTime now, const HashKey& hash_key) {
  if (auto ended = content_.finish(); !ended) {
    return ended;
  }
  const shard::ModeChange same{
      .to_cluster = header_.is_clustered, .time = now, .shard_count = header_.shard_count};
  return convert_store(rows_, markers_,
                       {.change = same, .hash_key = hash_key, .is_restored = true});
}

}  // namespace godwit::shard_server
