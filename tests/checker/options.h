// The command line: a verb, then options with a value each.
#pragma once

#include <string>

#include "tests/checker/clients/crowd.h"

namespace godwit::checker {

struct Options {
  enum class Verb : std::uint8_t { kHelp, kClients, kJudge, kShow } verb = Verb::kHelp;
  CrowdOptions crowd;
};

// Returns the error in the command line, or an empty text.
[[nodiscard]] std::string parse_options(int argc, char** argv, Options& options);
[[nodiscard]] const char* usage();

}  // namespace godwit::checker
