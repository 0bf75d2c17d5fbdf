// Finds the limits that control groups, version 1 or 2, put on this process.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace godwit::os {

// Each value is the lowest limit of the process's group and its ancestors, if there is one.
struct CgroupLimits {
  std::optional<std::uint64_t> memory_bytes = {};
  std::optional<std::uint64_t> cpu_millicores = {};  // A quota of one processor is 1,000.

  [[nodiscard]] bool any() const { return memory_bytes.has_value() || cpu_millicores.has_value(); }
  bool operator==(const CgroupLimits&) const = default;
};

// It returns the text of a file, which is empty if the file cannot be read.
using ReadKernelFile = std::function<std::string(const std::string& path)>;

// A missing or unreadable file sets no limit. In version 2, a cgroup namespace hides the limits of
// the groups above it.
[[nodiscard]] CgroupLimits find_cgroup_limits(const ReadKernelFile& read);

// Reads the kernel's files. The quota is cut to the processors on which the process may run.
[[nodiscard]] CgroupLimits own_cgroup_limits();

}  // namespace godwit::os
