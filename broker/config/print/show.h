// `godwit config show` prints every option with its value and its origin. Secrets are masked.
#pragma once

#include <cstdint>
#include <string>

#include "broker/config/load.h"

namespace godwit::config {

// kChanged hides the options whose origin is the default.
enum class Shown : std::uint8_t { kAll, kChanged };

// Returns TOML that `--config` accepts, with each value's origin as a comment. A secret is
// commented out and must be filled in. Paths are absolute, because the text may be saved in another
// folder.
[[nodiscard]] std::string show_toml(const LoadedConfig& loaded, Shown shown);

// Returns {"profile": …, "options": [{"name", "value", "origin"}, …]}. Options of a repeatable
// section also have an "instance".
[[nodiscard]] std::string show_json(const LoadedConfig& loaded, Shown shown);

}  // namespace godwit::config
