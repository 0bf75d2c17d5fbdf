// Says what a shell offers as the value of a flag or as an argument. All shells share it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/app/cli_tree.h"

namespace godwit::app {

enum class CompletedBy : std::uint8_t { kNothing, kChoices, kFiles, kFolders, kOptionNames };

[[nodiscard]] CompletedBy completed_by(const ArgumentInfo& argument);

// These are the names that `--set` takes.
[[nodiscard]] std::vector<std::string> completed_option_names();

// Puts blanks between the words.
[[nodiscard]] std::string word_list(const std::vector<std::string>& words);

}  // namespace godwit::app
