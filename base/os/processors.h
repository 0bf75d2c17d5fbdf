// Finds the processors on which this process may run.
#pragma once

#include <cstdint>

namespace godwit::os {

// Counts the processors in the calling thread's affinity, which the kernel keeps within the cpuset
// of the cgroup. Returns 0 if the kernel does not tell.
[[nodiscard]] std::uint32_t allowed_processors();

}  // namespace godwit::os
