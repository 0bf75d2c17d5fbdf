// This function knows all commands of `godwit`; see common/subcommand.h.
#pragma once

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

// Parses the arguments. A command that reads a configuration gets `environment` in its sources.
[[nodiscard]] Command parse_command_line(int argc, const char* const* argv,
                                         const config::Environment& environment);

}  // namespace godwit::cli
