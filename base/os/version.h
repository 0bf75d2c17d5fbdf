// The build sets these values, which identify the program.
#pragma once

#include <string_view>

namespace godwit::os {

extern const std::string_view kVersion;   // "0.1.0"
extern const std::string_view kBuild;     // "release"
extern const std::string_view kRevision;  // The source revision; "unknown" outside a repository.

}  // namespace godwit::os
