// `godwit man` prints the manual page godwit(1).
#pragma once

#include <string>

#include "broker/cli/manual/cli_tree.h"

namespace godwit::cli {

// Returns the page as ASCII roff with the macros of man(7).
[[nodiscard]] std::string man_page(const CommandInfo& root);

}  // namespace godwit::cli
