// `godwit config` checks, shows and describes a configuration.
#pragma once

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct ConfigCheckCommand {
  config::ConfigSources sources;
};

struct ConfigShowCommand {
  config::ConfigSources sources;
  bool changed_only = false;
  bool json = false;  // If false, the output is TOML.
};

[[nodiscard]] int run_command(const ConfigCheckCommand& command);
[[nodiscard]] int run_command(const ConfigShowCommand& command);
[[nodiscard]] std::unique_ptr<Subcommand> add_config(CLI::App& root);

}  // namespace godwit::cli
