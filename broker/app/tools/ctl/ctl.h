// `godwit ctl` sends the request of one route to a node, and prints the answer.
#pragma once

#include "broker/app/cli/cli.h"

namespace godwit::app {

// Returns the exit code.
[[nodiscard]] int run_ctl(const CtlCommand& command);

}  // namespace godwit::app
