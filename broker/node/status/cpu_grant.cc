#include "broker/node/status/cpu_grant.h"

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "base/os/processors.h"

namespace godwit::node {
namespace {

// Version 2 of the control groups counts microseconds, and version 1 nanoseconds.
std::uint64_t throttled_microseconds_in(const std::string& statistics) {
  std::istringstream lines(statistics);
  std::string name;
  for (std::uint64_t value = 0; lines >> name >> value;) {
    if (name == "throttled_usec") {
      return value;
    }
    if (name == "throttled_time") {
      return value / 1'000;
    }
  }
  return 0;
}

std::string kernel_file_text(const std::string& path) {
  std::ifstream file(path);
  std::string text;
  std::getline(file, text, '\0');
  return text;
}

}  // namespace

admin::CpuGrant find_cpu_grant(const os::ReadKernelFile& read, std::uint64_t cores) {
  // Each group that may have a quota counts, in a file beside it, only what that quota has caused.
  std::set<std::string> statistics;
  const os::CgroupLimits limits = os::find_cgroup_limits([&](const std::string& path) {
    const std::size_t name = path.rfind('/') + 1;
    if (path.substr(name).starts_with("cpu.")) {
      statistics.insert(path.substr(0, name) + "cpu.stat");
    }
    return path.substr(name).starts_with("memory.") ? std::string() : read(path);
  });
  const std::uint64_t all = cores * 1'000;
  admin::CpuGrant grant{.millicores = std::min(all, limits.cpu_millicores.value_or(all))};
  for (const std::string& path : statistics) {
    grant.throttled_microseconds += throttled_microseconds_in(read(path));
  }
  return grant;
}

admin::CpuGrant own_cpu_grant() {
  return find_cpu_grant(kernel_file_text, os::usable_processors({}));
}

}  // namespace godwit::node
