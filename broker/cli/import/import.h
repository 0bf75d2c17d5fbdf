// `godwit import mosquitto` translates Mosquitto's files into ours.
//
// Thread: main. It reads and writes files.
#pragma once

#include <string>

#include "base/result.h"
#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct ImportCommand {
  std::string file;          // A mosquitto.conf, or an ACL or password file of Mosquitto.
  std::string output = ".";  // The folder for the translated files.
  bool force = false;        // Replace existing files.
};

// Writes the files, and returns what the user has to be told about them. Nothing is written if an
// input is wrong, if the result would not pass `godwit config check`, or if an existing file may
// not be replaced.
[[nodiscard]] Result<std::string, Problems> import_mosquitto(const ImportCommand& command);
[[nodiscard]] int run_command(const ImportCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_import(CLI::App& root);

}  // namespace godwit::cli
