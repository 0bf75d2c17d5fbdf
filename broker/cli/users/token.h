// `godwit token` makes or removes a token in the file that http.tokens_file names.
#pragma once

#include <string>

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct TokenCommand {
  std::string file;
  std::string name;
  std::string role = "look";
  bool erase = false;
};

// Returns the exit code.
[[nodiscard]] int run_command(const TokenCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_token(CLI::App& root);

}  // namespace godwit::cli
