// Gathers the options of `godwit ctl connectors set`. The node checks them.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace godwit::cli {

// Returns a JSON object: that of the file, if one is named, with the words on top. A word is a JSON
// object or OPTION=VALUE.
[[nodiscard]] Result<std::string> read_connector_options(const std::string& file,
                                                         const std::vector<std::string>& words);

}  // namespace godwit::cli
