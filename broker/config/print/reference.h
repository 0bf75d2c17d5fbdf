// Generates the page docs/operations/configuration.md from the option table. `godwit config
// reference` prints the text, and a test checks that the page matches it.
#pragma once

#include <string>

namespace godwit::config {

[[nodiscard]] std::string config_reference();

}  // namespace godwit::config
