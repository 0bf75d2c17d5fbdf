// `godwit backup` writes the data of a node or its cluster to one file, `godwit backup verify`
// checks that file, and `godwit restore` makes a store from it (docs/operations/backup.md). All
// return the exit code.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct BackupCommand {
  config::ConfigSources sources;
  RemoteNode remote;
  std::string directory;    // Empty: that of the configuration.
  std::string file;         // "-" stands for standard output.
  bool is_stopped = false;  // The command reads the store itself.
  bool accept_loss = false;
  std::vector<std::string> others;  // These are the directories of further stopped nodes.
  bool accept_empty_shards = false;
};

struct VerifyBackupCommand {
  std::string file;  // "-" stands for standard input.
};

struct RestoreCommand {
  std::string file;  // "-" stands for standard input.
  std::string directory;
  std::string access_files;       // The folder for users and rules. Empty: they are not written.
  std::uint16_t shard_count = 0;  // 0 stands for the number in the backup.
};

[[nodiscard]] int run_command(const BackupCommand& command);
[[nodiscard]] int run_command(const VerifyBackupCommand& command);
[[nodiscard]] int run_command(const RestoreCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_backup(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_restore(CLI::App& root);

}  // namespace godwit::cli
