// Reads the files with users and rules for a backup. The call blocks; any thread may make it.
#pragma once

#include "broker/app/config/config.h"
#include "broker/shard_server/backup/backup_format.h"

namespace godwit::app {

[[nodiscard]] Result<shard_server::AccessFiles> read_access_files(const AccessConfig& config);

}  // namespace godwit::app
