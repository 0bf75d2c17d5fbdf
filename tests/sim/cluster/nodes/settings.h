// Turns a script into the settings of its nodes. Without a word in the plan they are a real node's.
#pragma once

#include "tests/sim/cluster/script/plan.h"
#include "tests/testkit/front_world.h"
#include "tests/testkit/node_kit.h"

namespace godwit::cluster_sim {

[[nodiscard]] shard_server::ServerLimits limits_of(const Plan& plan);
[[nodiscard]] replica::DriverOptions driver_options_of(const Plan& plan, bool is_clustered);
[[nodiscard]] testkit::WorldOptions front_options_of(const Plan& plan, const Script& script);
[[nodiscard]] shard_server::Disk first_disk_of(const Plan& plan, std::size_t place);

}  // namespace godwit::cluster_sim
