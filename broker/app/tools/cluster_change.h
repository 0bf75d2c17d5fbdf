// `godwit cluster remove` and `godwit cluster rebalance` give a command to the node on this
// machine, and show its progress until it is done. Both return an exit code.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/app/cli/cli.h"

namespace godwit::app {

[[nodiscard]] int run_cluster_remove(const ClusterRemoveCommand& command);
[[nodiscard]] int run_cluster_rebalance(const ClusterRebalanceCommand& command);

// Says why a rebalance that ran to its end has left the nodes with these numbers of connections.
[[nodiscard]] std::string why_uneven(const std::vector<std::uint64_t>& before,
                                     const std::vector<std::uint64_t>& after);

}  // namespace godwit::app
