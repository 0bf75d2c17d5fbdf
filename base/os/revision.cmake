# Writes the revision of the source into a file of its own, at each build and only if it has changed:
# cmake -DTOP=… -DOUT=… -P revision.cmake
cmake_minimum_required(VERSION 4.4)

# `git archive` fills in the stamp. A tree without a .git of its own may lie in the repository of
# another project, whose revision is not ours.
file(READ "${TOP}/cmake/archive_stamp.txt" found)
if(EXISTS "${TOP}/.git")
  execute_process(COMMAND git -C "${TOP}" rev-parse HEAD OUTPUT_VARIABLE found ERROR_QUIET)
endif()
set(revision "unknown")
if(found MATCHES "^[0-9a-f]+")
  string(SUBSTRING "${found}" 0 12 revision)
endif()
set(text
    [=[
#include "base/os/version.h"

namespace godwit::os {

const std::string_view kRevision = "@revision@";

}  // namespace godwit::os
]=]
)
file(CONFIGURE OUTPUT "${OUT}" CONTENT "${text}" @ONLY)
