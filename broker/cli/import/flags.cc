// `godwit import` and its subcommands.

#include "broker/cli/common/flags.h"
#include "broker/cli/import/import.h"

namespace godwit::cli {
namespace {

constexpr const char* kImportFooter =
    "Exit codes: 0 done, 1 the output could not be written, 2 the command line or a file is wrong.";

constexpr const char* kImportMosquittoFooter =
    "Example: godwit import mosquitto /etc/mosquitto/mosquitto.conf --output /etc/godwit\n\n"
    "Writes godwit.toml, godwit.passwords and godwit.rules, as far as they are needed, and lists "
    "what cannot be carried over.\n\n"
    "Exit codes: 0 done, 1 the output could not be written, 2 the command line or a file is wrong.";

class ImportSubcommand final : public PlainSubcommand<ImportCommand> {
 public:
  explicit ImportSubcommand(CLI::App& parent)
      : PlainSubcommand(parent.add_subcommand(
            "mosquitto", "Translate a mosquitto.conf with its passwords and ACL")) {
    app_.footer(kImportMosquittoFooter);
    app_.add_option("FILE", command_.file, "A mosquitto.conf, or an ACL or password file alone")
        ->required();
    app_.add_option("-o,--output", command_.output, "Where the files go; made if need be [.]")
        ->type_name("FOLDER");
    app_.add_flag("--force", command_.force, "Replace files that are there");
  }
};

}  // namespace

std::unique_ptr<Subcommand> add_import(CLI::App& root) {
  CLI::App* app = root.add_subcommand("import", "Translate the files of another broker");
  return std::make_unique<ImportSubcommand>(*app->require_subcommand(1)->footer(kImportFooter));
}

}  // namespace godwit::cli
