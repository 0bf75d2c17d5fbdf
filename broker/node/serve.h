// This function is the life cycle of a broker's process.
#pragma once

#include "broker/config/load.h"

namespace godwit::node {

// Loads the configuration, and runs a node until it is told to stop. Returns the exit code.
[[nodiscard]] int serve(const config::ConfigSources& sources);

}  // namespace godwit::node
