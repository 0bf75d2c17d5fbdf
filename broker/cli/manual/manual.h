// These commands describe the program itself.
#pragma once

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

// The first two describe the whole command tree as it is when `chosen` is called.
[[nodiscard]] std::unique_ptr<Subcommand> add_completion(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_man(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_version(CLI::App& root);
[[nodiscard]] PrintCommand version_command();

}  // namespace godwit::cli
