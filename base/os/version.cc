#include "base/os/version.h"

namespace godwit::os {

// kRevision is in a file that revision.cmake writes.
const std::string_view kVersion = GODWIT_VERSION;
const std::string_view kBuild = GODWIT_BUILD;

}  // namespace godwit::os
