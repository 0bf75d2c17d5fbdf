// Reads the files with users and rules for a backup. The call blocks; any thread may make it.
#pragma once

#include "broker/config/config.h"
#include "broker/shard_server/backup/backup_format.h"

namespace godwit::node {

[[nodiscard]] Result<shard_server::AccessFiles> read_access_files(
    const config::AccessConfig& config);

}  // namespace godwit::node
