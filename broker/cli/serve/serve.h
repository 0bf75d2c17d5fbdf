// `godwit serve` loads the configuration and runs a broker until it is told to stop.
#pragma once

#include "broker/cli/common/subcommand.h"
#include "broker/node/serve.h"

namespace godwit::cli {

struct ServeCommand {
  config::ConfigSources sources;
};

[[nodiscard]] inline int run_command(const ServeCommand& command) {
  return node::serve(command.sources);
}
[[nodiscard]] std::unique_ptr<Subcommand> add_serve(CLI::App& root);

}  // namespace godwit::cli
