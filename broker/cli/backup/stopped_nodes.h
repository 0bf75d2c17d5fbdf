// `back_up_stopped_nodes` makes a backup from the directories of nodes that do not run. It takes
// each shard from the directory whose log is newest, and prints what may be missing.
#pragma once

#include <functional>

#include "base/bytes.h"
#include "broker/cli/backup/backup.h"
#include "broker/config/config.h"

namespace godwit::cli {

using WriteBackup = std::function<Result<void>(ByteView)>;

[[nodiscard]] Result<void> back_up_stopped_nodes(const BackupCommand& command,
                                                 const config::Config& config,
                                                 const WriteBackup& write);

}  // namespace godwit::cli
