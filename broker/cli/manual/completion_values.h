// Decides what a shell offers as a flag's value or as an argument. All shells share this code.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/cli/manual/cli_tree.h"

namespace godwit::cli {

enum class CompletedBy : std::uint8_t { kNothing, kChoices, kFiles, kFolders, kOptionNames };

[[nodiscard]] CompletedBy completed_by(const ArgumentInfo& argument);

// Returns the option names that `--set` takes.
[[nodiscard]] std::vector<std::string> completed_option_names();

// Joins the words with blanks.
[[nodiscard]] std::string word_list(const std::vector<std::string>& words);

}  // namespace godwit::cli
