// `godwit recover`.

#include "broker/cli/backup/recover.h"
#include "broker/cli/common/flags.h"

namespace godwit::cli {
namespace {

constexpr const char* kRecoverFooter =
    "For a node alone that refuses to start because its store is damaged. Stop it first, and copy "
    "the directory: what is given up is gone for good.\n\n"
    "Exit codes: 0 the node starts now, 2 it does not, or the command line is wrong, 3 the disk "
    "failed.";

class Recover final : public PlainSubcommand<RecoverCommand> {
 public:
  explicit Recover(CLI::App& root)
      : PlainSubcommand(
            root.add_subcommand("recover", "Show what a damaged store has, and go on with it")) {
    app_.footer(kRecoverFooter);
    app_.add_option("--directory", command_.directory, "The store: storage.directory")
        ->type_name("FOLDER")
        ->required();
    app_.add_flag("--accept-loss", command_.accept_loss,
                  "Give up what is missing, so that the node starts with what is there");
  }
};

}  // namespace

std::unique_ptr<Subcommand> add_recover(CLI::App& root) { return std::make_unique<Recover>(root); }

}  // namespace godwit::cli
