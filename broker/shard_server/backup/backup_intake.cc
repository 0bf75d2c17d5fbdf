#include "broker/shard_server/backup/backup_intake.h"

#include <utility>
#include <vector>

#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/store_conversion.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/membership/state.h"
#include "cluster/replica/disk/commit_cycle.h"

namespace godwit::shard_server {

BackupIntake::BackupIntake(storage::Store& rows, storage::MarkerStore& markers,
                           const BackupHeader& header)
    : rows_(rows), markers_(markers), header_(header) {
  std::vector<replica::NewReplica> replicas;
  for (std::uint16_t number = 0; number < header.shard_count; ++number) {
    replicas.push_back(
        {group_of(ShardId(number)), raft::ReplicaId(1), membership::first_configuration(1)});
  }
  replica::CommitCycle(rows, markers).create(replicas, {});
}

Result<void> BackupIntake::take(const BackupParser::Record& record) {
  bool fits = false;
  if (record.kind == BackupRecordKind::kFile) {
    fits = whole_shards_ == 0 && take_file(record.body);
  } else if (record.kind == BackupRecordKind::kChunk) {
    fits = whole_shards_ < header_.shard_count && take_chunk(record.body);
  } else if (record.kind == BackupRecordKind::kEnd) {
    fits = whole_shards_ == header_.shard_count && !std::exchange(has_ended_, true);
  }
  return fits ? Result<void>() : fail(Error{"it is damaged: a record is wrong or out of order"});
}

bool BackupIntake::take_file(ByteView body) {
  const auto which = static_cast<AccessFile>(body.empty() ? std::byte() : body.front());
  return (which == AccessFile::kPasswords || which == AccessFile::kRules) &&
         files_.emplace(which, as_text(body.subspan(1))).second;
}

bool BackupIntake::take_chunk(ByteView body) {
  const raft::GroupId group = group_of(ShardId(whole_shards_));
  const auto chunk = replica::read_chunk(body, kBackupBodyBytesMax);
  if (!chunk) {
    return false;
  }
  storage::Batch batch;
  if (shard_) {
    const auto is_whole = shard_->take(*chunk, batch);
    if (!is_whole) {
      return false;
    }
    if (*is_whole) {
      shard_.reset();
      ++whole_shards_;
    }
  } else {
    const auto message = replica::read_beginning(*chunk);
    if (!message || message->group != group) {
      return false;
    }
    const raft::LogPosition last = std::get<raft::InstallSnapshot>(message->body).meta.last;
    if (last.term > raft::kTermMax || last.index.value() > raft::kTermMax.value()) {
      return false;
    }
    replica::put_hard_state(batch, group, {.term = last.term});
    replica::put_state(
        batch, group,
        {.applied = {last, membership::first_configuration(1)}, .log_first = next(last.index)});
    shard_.emplace(chunk->snapshot, prefix_of(group, 0));
  }
  rows_.write(batch, storage::Sync::kNo);
  return true;
}

Result<void> BackupIntake::finish(records::ShardTime now, const HashKey& hash_key) {
  if (!has_ended_) {
    return fail(Error{"it is cut off before its end"});
  }
  const shard::ModeChange same{
      .to_cluster = header_.is_clustered, .time = now, .shard_count = header_.shard_count};
  return convert_store(rows_, markers_,
                       {.change = same, .hash_key = hash_key, .is_restored = true});
}

}  // namespace godwit::shard_server
