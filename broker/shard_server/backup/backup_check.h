// A BackupCheck reads the bytes of a backup as a restore does, and keeps no rows.
//
// The class is pure, and any one thread may use it. Its errors are sentences about the backup.
#pragma once

#include <optional>

#include "broker/shard_server/backup/backup_rows.h"

namespace godwit::shard_server {

class BackupCheck {
 public:
  // Takes a piece of any size. The object is of no further use after an error.
  [[nodiscard]] Result<void> add(ByteView bytes);
  // Succeeds if the bytes so far are exactly one whole backup.
  [[nodiscard]] Result<void> result() const;
  // The result must have succeeded.
  [[nodiscard]] const BackupHeader& header() const { return header_.value(); }

 private:
  [[nodiscard]] Result<void> take(const BackupParser::Record& record);

  BackupParser parser_;
  std::optional<BackupHeader> header_;
  std::optional<BackupRows> content_;  // It is empty before the header.
};

}  // namespace godwit::shard_server
