// `godwit cluster status` shows the page /cluster of a running node as a table.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct ClusterStatusCommand {
  RemoteNode remote = {"localhost:9883"};
  bool json = false;   // If false, the output is a table.
  bool check = false;  // The exit code says how the cluster is.
  bool shards = false;
  bool has_address = false;  // The address is given, and no default.
  std::string directory = {};
  config::ConfigSources sources = {};
};

// Returns the table for people. The page may come from any version, or from another program. Its
// texts cannot steer a terminal.
[[nodiscard]] Result<std::string> cluster_table(std::string_view page, bool with_shards = false);

// Returns the exit code of --check for a page that cluster_table has taken.
[[nodiscard]] int cluster_verdict(std::string_view page);

// Returns the exit code.
[[nodiscard]] int run_command(const ClusterStatusCommand& command);

}  // namespace godwit::cli
