// `godwit config sample` prints a configuration file to start from.
#pragma once

#include <string>

namespace godwit::config {

// Returns TOML with each option commented out: help and bounds as `# text`, then `#key = default`.
[[nodiscard]] std::string config_sample();

}  // namespace godwit::config
