// Explains the usual mistakes in a line that is not valid TOML. Pure.
#pragma once

#include <string>
#include <string_view>

namespace godwit::config {

// Returns an empty text if the cause is not a usual one. The text never repeats a value, because
// the value may be a secret.
[[nodiscard]] std::string cause_of_toml_error(std::string_view line);

}  // namespace godwit::config
