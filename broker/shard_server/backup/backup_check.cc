#include "broker/shard_server/backup/backup_check.h"

namespace godwit::shard_server {

Result<void> BackupCheck::add(ByteView bytes) {
  parser_.add(bytes);
  auto record = parser_.next();
  for (; record && *record; record = parser_.next()) {
    if (auto taken = take(**record); !taken) {
      return taken;
    }
  }
  return record ? Result<void>() : fail(record.error());
}

Result<void> BackupCheck::take(const BackupParser::Record& record) {
  if (content_) {
    storage::Batch unused;
    return content_->take(record, unused);
  }
  header_ =
      record.kind == BackupRecordKind::kHeader ? read_backup_header(record.body) : std::nullopt;
  if (!header_) {
    return fail(Error{"it is damaged: it has no header"});
  }
  content_.emplace(header_->shard_count);
  return {};
}

Result<void> BackupCheck::result() const {
  if (parser_.has_rest()) {
    return fail(Error{"it is cut off in the middle of a record"});
  }
  return content_ ? content_->finish() : fail(Error{"it is empty"});
}

}  // namespace godwit::shard_server
