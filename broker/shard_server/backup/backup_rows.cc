#include "broker/shard_server/backup/backup_rows.h"

#include <utility>

#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/membership/state.h"
#include "cluster/replica/disk/rows.h"

namespace godwit::shard_server {

Result<void> BackupRows::take(const BackupParser::Record& record, storage::Batch& batch) {
  bool fits = false;
  if (record.kind == BackupRecordKind::kFile) {
    fits = whole_shards_ == 0 && take_file(record.body);
  } else if (record.kind == BackupRecordKind::kChunk) {
    fits = whole_shards_ < shard_count_ && take_chunk(record.body, batch);
  } else if (record.kind == BackupRecordKind::kEnd) {
    fits = whole_shards_ == shard_count_ && !std::exchange(has_ended_, true);
  }
  return fits ? Result<void>() : fail(Error{"it is damaged: a record is wrong or out of order"});
}

bool BackupRows::take_file(ByteView body) {
  const auto which = static_cast<AccessFile>(body.empty() ? std::byte() : body.front());
  return (which == AccessFile::kPasswords || which == AccessFile::kRules) &&
         files_.emplace(which, as_text(body.subspan(1))).second;
}

bool BackupRows::take_chunk(ByteView body, storage::Batch& batch) {
  const raft::GroupId group = group_of(ShardId(whole_shards_));
  const auto chunk = replica::read_chunk(body, kBackupBodyBytesMax);
  if (!chunk) {
    return false;
  }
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
  return true;
}

Result<void> BackupRows::finish() const {
  return has_ended_ ? Result<void>() : fail(Error{"it is cut off before its end"});
}

}  // namespace godwit::shard_server
