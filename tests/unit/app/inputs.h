// Tests use these helpers to parse command lines and read the problems of a configuration.
#pragma once

#include <string>
#include <vector>
#include "broker/app/cli/cli.h"
#include "broker/app/config/load.h"

namespace godwit::app {

inline Command parse(std::vector<const char*> arguments) {
  arguments.insert(arguments.begin(), "godwit");
  return parse_command_line(static_cast<int>(arguments.size()), arguments.data(), {});
}

inline std::vector<std::string> texts(const Problems& problems) {
  std::vector<std::string> all;
  for (const Error& problem : problems) {
    all.push_back(problem.text);
  }
  return all;
}

}  // namespace godwit::app
