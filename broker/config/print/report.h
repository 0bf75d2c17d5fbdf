// Reports problems to the user before there is a log.
#pragma once

#include "base/result.h"

namespace godwit::config {

// Prints the problems as plain text on standard error, whatever the log level. Returns kExitUsage.
[[nodiscard]] int report(const Problems& problems);

}  // namespace godwit::config
