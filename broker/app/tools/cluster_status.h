// `godwit cluster status` shows the page /cluster of a running node as a table.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/app/cli/cli.h"

namespace godwit::app {

// Returns the table for people. The page may come from any version, or from another program. Its
// texts cannot steer a terminal.
[[nodiscard]] Result<std::string> cluster_table(std::string_view page);

// Returns the exit code of --check for a page that cluster_table has taken.
[[nodiscard]] int cluster_verdict(std::string_view page);

// Returns the exit code.
[[nodiscard]] int run_cluster_status(const ClusterStatusCommand& command);

}  // namespace godwit::app
