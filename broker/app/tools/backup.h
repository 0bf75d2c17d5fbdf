// `godwit backup` writes the data of a node or its cluster to one file, `godwit backup verify`
// checks that file, and `godwit restore` makes a store from it (docs/operations/backup.md). All
// return the exit code.
#pragma once

#include "broker/app/cli/cli.h"

namespace godwit::app {

[[nodiscard]] int run_backup(const BackupCommand& command);
[[nodiscard]] int run_verify_backup(const VerifyBackupCommand& command);
[[nodiscard]] int run_restore(const RestoreCommand& command);

}  // namespace godwit::app
