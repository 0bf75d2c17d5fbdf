// Tests use this helper to parse command lines.
#pragma once

#include <vector>

#include "broker/cli/command_line.h"
#include "tests/testkit/said.h"

namespace godwit::cli {

inline Command parse(std::vector<const char*> arguments) {
  arguments.insert(arguments.begin(), "godwit");
  return parse_command_line(static_cast<int>(arguments.size()), arguments.data(), {});
}

}  // namespace godwit::cli
