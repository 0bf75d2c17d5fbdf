// `godwit completion SHELL`: a script that completes subcommands, flags, files and choices.
#pragma once

#include <string>

#include "broker/app/cli_tree.h"

namespace godwit::app {

// For bash 4 and later; needs no other file. Defines the functions `_godwit` and `_godwit_values`.
[[nodiscard]] std::string bash_completion(const CommandInfo& root);
// It works as the file `_godwit` in $fpath, and when it is sourced after compinit.
[[nodiscard]] std::string zsh_completion(const CommandInfo& root);
// It needs fish 3.1 or later.
[[nodiscard]] std::string fish_completion(const CommandInfo& root);

}  // namespace godwit::app
