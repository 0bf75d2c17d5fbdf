// `godwit completion SHELL` prints a script that completes subcommands, flags, files and choices.
#pragma once

#include <string>

#include "broker/cli/manual/cli_tree.h"

namespace godwit::cli {

// The script needs bash 4 or later and no other file. It defines the functions `_godwit` and
// `_godwit_values`.
[[nodiscard]] std::string bash_completion(const CommandInfo& root);
// The script works as the file `_godwit` in $fpath, and when it is sourced after compinit.
[[nodiscard]] std::string zsh_completion(const CommandInfo& root);
// The script needs fish 3.1 or later.
[[nodiscard]] std::string fish_completion(const CommandInfo& root);

}  // namespace godwit::cli
