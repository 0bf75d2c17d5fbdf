// `godwit token` makes or removes a token in the file that http.tokens_file names.
#pragma once

#include "broker/app/cli/cli.h"

namespace godwit::app {

// Returns the exit code.
[[nodiscard]] int run_token(const TokenCommand& command);

}  // namespace godwit::app
