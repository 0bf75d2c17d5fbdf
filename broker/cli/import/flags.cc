// `godwit import` and its subcommands.

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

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

class ImportSubcommand final : public Subcommand {
 public:
  explicit ImportSubcommand(CLI::App& root)
      : app_(*root.add_subcommand("import", "Translate the files of another broker")),
        mosquitto_(*app_.add_subcommand("mosquitto",
                                        "Translate a mosquitto.conf with its passwords and ACL")) {
    app_.require_subcommand(1);
    app_.footer(kImportFooter);
    mosquitto_.footer(kImportMosquittoFooter);
    mosquitto_
        .add_option("FILE", command_.file, "A mosquitto.conf, or an ACL or password file alone")
        ->required();
    mosquitto_
        .add_option("-o,--output", command_.output, "Where the files go; made if need be [.]")
        ->type_name("FOLDER");
    mosquitto_.add_flag("--force", command_.force, "Replace files that are there");
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!mosquitto_.parsed()) {
      return std::nullopt;
    }
    return command_;
  }

 private:
  CLI::App& app_;
  CLI::App& mosquitto_;
  ImportCommand command_;
};

}  // namespace

std::unique_ptr<Subcommand> add_import(CLI::App& root) {
  return std::make_unique<ImportSubcommand>(root);
}

}  // namespace godwit::cli
