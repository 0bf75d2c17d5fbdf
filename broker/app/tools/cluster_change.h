// `godwit cluster remove` and `godwit cluster rebalance` give a command to the node on this
// machine, and show its progress until it is done. Both return an exit code.
#pragma once

#include "broker/app/cli/cli.h"

namespace godwit::app {

[[nodiscard]] int run_cluster_remove(const ClusterRemoveCommand& command);
[[nodiscard]] int run_cluster_rebalance(const ClusterRebalanceCommand& command);

}  // namespace godwit::app
