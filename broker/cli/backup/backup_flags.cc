// `godwit backup` and `godwit restore`.

#include "base/os/exit_code.h"
#include "broker/cli/backup/backup.h"
#include "broker/cli/common/flags.h"

namespace godwit::cli {
namespace {

constexpr const char* kBackupFooter =
    "Run it on the machine of any one node, as root or as the user of that node, or elsewhere with "
    "--http and a token. The backup has "
    "all sessions, queues, retained messages and wills that were acknowledged when the command "
    "began, and the files with users and rules. It has cluster.id too, so keep it secret."
    "\n\nThe file is verified before it gets its name. `godwit backup verify FILE` does that again "
    "later, and needs no node."
    "\n\nExit codes: 0 done, 1 the backup is not whole, 2 the command line or the configuration is "
    "wrong, 3 the disk of a stopped node failed.";
constexpr const char* kRestoreFooter =
    "Run it as the user of the node, before the node starts. The node may then run alone, or found "
    "a cluster with empty nodes."
    "\n\nExit codes: 0 done, 1 the backup is damaged or cannot be read, 2 the command line is "
    "wrong or the directory is not empty, 3 the disk failed.";
constexpr int kRestoredShardsMax = 1'000;  // This is the limit of storage.shards.

class BackupSubcommand final : public Subcommand {
 public:
  explicit BackupSubcommand(CLI::App& root)
      : app_(*root.add_subcommand("backup", "Write the data of a node or its cluster to a file")) {
    app_.footer(kBackupFooter);
    app_.add_option("file", command_.file, "Where the backup goes; - for standard output")
        ->type_name("FILE")
        ->required();
    // A subcommand would take the name "verify" from the files that a backup can go to.
    app_.add_option("backup", to_verify_,
                    "After the word `verify`: the backup to check; - for standard input")
        ->type_name("FILE");
    add_node_flags(app_, command_.sources, command_.directory, command_.remote);
    CLI::Option* stopped = app_.add_flag("--stopped", command_.is_stopped,
                                         "Read the directory of a node that does not run")
                               ->excludes("--http");
    app_.add_flag("--accept-loss", command_.accept_loss,
                  "Go on although that directory may lack something that was acknowledged")
        ->needs(stopped);
    app_.add_option("--with", command_.others,
                    "The directory of another stopped node of the cluster; may be repeated")
        ->type_name("FOLDER")
        ->allow_extra_args(false)
        ->needs(stopped);
    app_.add_flag("--accept-empty-shards", command_.accept_empty_shards,
                  "Go on although none of these directories has a copy of some shards")
        ->needs(stopped);
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (app_.count("backup") == 0) {
      return app_.parsed() ? std::optional<Command>(command_) : std::nullopt;
    }
    if (command_.file != "verify" || app_.parse_order().size() != 2) {
      return PrintCommand{
          "godwit: say `godwit backup FILE` with its options, or `godwit backup verify FILE` "
          "without any.\n",
          os::kExitUsage};
    }
    return VerifyBackupCommand{to_verify_};
  }

 private:
  CLI::App& app_;
  BackupCommand command_;
  std::string to_verify_;
};

class RestoreSubcommand final : public PlainSubcommand<RestoreCommand> {
 public:
  explicit RestoreSubcommand(CLI::App& root)
      : PlainSubcommand(root.add_subcommand("restore", "Make the store of a node from a backup")) {
    app_.footer(kRestoreFooter);
    app_.add_option("file", command_.file, "The backup; - for standard input")
        ->type_name("FILE")
        ->required();
    app_.add_option("--directory", command_.directory, "The empty storage.directory of the node")
        ->type_name("FOLDER")
        ->required();
    app_.add_option("--access-files", command_.access_files,
                    "Write the files `passwords` and `rules` into this folder")
        ->type_name("FOLDER");
    app_.add_option("--shards", command_.shard_count,
                    "Divide the data into so many shards, a multiple of those in the backup")
        ->type_name("NUMBER")
        ->check(CLI::Range(1, kRestoredShardsMax));
  }
};

}  // namespace

std::unique_ptr<Subcommand> add_backup(CLI::App& root) {
  return std::make_unique<BackupSubcommand>(root);
}

std::unique_ptr<Subcommand> add_restore(CLI::App& root) {
  return std::make_unique<RestoreSubcommand>(root);
}

}  // namespace godwit::cli
