// `godwit recover` shows what a start would find in a store. If the store lacks data, the command
// can accept the loss, so that the node starts again.
#pragma once

#include <functional>
#include <string_view>

#include "broker/app/cli/cli.h"
#include "broker/app/config/sources/setting.h"

namespace godwit::app {

// A Say prints one line, which it gets without a line end.
using Say = std::function<void(std::string_view line)>;

struct RecoverOutcome {
  bool starts = false;  // The node would start now.
};

// Fails if the store cannot be opened or read, or if its loss cannot be accepted.
[[nodiscard]] Result<RecoverOutcome, Problems> recover_store(const RecoverCommand& command,
                                                             const Say& say);

// Runs the subcommand and returns the exit code.
[[nodiscard]] int run_recover(const RecoverCommand& command);

}  // namespace godwit::app
