// Finds the processors on which this process may run.
#pragma once

#include <cstdint>

#include "base/os/cgroup.h"

namespace godwit::os {

// Counts the processors in the calling thread's affinity, which the kernel keeps within the cpuset
// of the cgroup. Returns 0 if the kernel does not tell.
[[nodiscard]] std::uint32_t allowed_processors();
// Counts those that the process can keep busy within `limits`: at least one, and a fraction too.
[[nodiscard]] std::uint32_t usable_processors(const CgroupLimits& limits);

}  // namespace godwit::os
