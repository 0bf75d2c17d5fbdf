// A BackupIntake fills an empty store from the records of a backup. The result is the store of a
// single node, or of the only node of a cluster that is not founded yet. Both start in either mode.
//
// The class is pure, and any one thread may use it. Its errors are sentences about the backup.
#pragma once

#include <cstdint>

#include "base/encoding/siphash.h"
#include "broker/records/ids.h"
#include "broker/shard_server/backup/backup_rows.h"
#include "storage/marker_store.h"
#include "storage/store.h"

namespace godwit::shard_server {

class BackupIntake {
 public:
  // Creates the replicas. Both stores outlive this object.
  BackupIntake(storage::Store& rows, storage::MarkerStore& markers, const BackupHeader& header);

  // Takes the next record after the header.
  [[nodiscard]] Result<void> take(const BackupParser::Record& record);
  // Fails if the backup has not ended. The rows are synced afterwards.
  [[nodiscard]] Result<void> finish(records::ShardTime now, const HashKey& hash_key);

  [[nodiscard]] std::uint16_t whole_shards() const { return content_.whole_shards(); }
  [[nodiscard]] const AccessFiles& files() const { return content_.files(); }

 private:
  storage::Store& rows_;
  storage::MarkerStore& markers_;
  const BackupHeader header_;
  BackupRows content_;
};

}  // namespace godwit::shard_server
