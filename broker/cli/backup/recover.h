// `godwit recover` shows what a start would find in a store. If the store lacks data, the command
// can accept the loss, so that the node starts again.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct RecoverCommand {
  std::string directory;
  bool accept_loss = false;  // If false, nothing is changed.
};

// A Say prints one line, which it gets without a line end.
using Say = std::function<void(std::string_view line)>;

struct RecoverOutcome {
  bool starts = false;  // The node would start now.
};

// Fails if the store cannot be opened or read, or if its loss cannot be accepted.
[[nodiscard]] Result<RecoverOutcome, Problems> recover_store(const RecoverCommand& command,
                                                             const Say& say);

// Runs the subcommand and returns the exit code.
[[nodiscard]] int run_command(const RecoverCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_recover(CLI::App& root);

}  // namespace godwit::cli
