// Finds how much CPU time this process may use, and how long a quota has held it back. Both are
// read at each call, because a container can be resized while it runs. Thread: any.
#pragma once

#include <cstdint>

#include "base/os/cgroup.h"
#include "broker/admin/operations.h"

namespace godwit::node {

// `cores` counts those on which the process may run.
[[nodiscard]] admin::CpuGrant find_cpu_grant(const os::ReadKernelFile& read, std::uint64_t cores);

[[nodiscard]] admin::CpuGrant own_cpu_grant();

}  // namespace godwit::node
