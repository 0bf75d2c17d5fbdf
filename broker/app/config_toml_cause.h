// Explains the usual slips in a line that is not TOML. Pure.
#pragma once

#include <string>
#include <string_view>

namespace godwit::app {

// Returns an empty text if the cause is none of the usual ones. It never repeats a value, because
// that may be a secret.
[[nodiscard]] std::string cause_of_toml_error(std::string_view line);

}  // namespace godwit::app
