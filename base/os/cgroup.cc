#include "base/os/cgroup.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <vector>

#include "base/encoding/split.h"
#include "base/os/processors.h"
#include "base/os/user_file.h"

namespace godwit::os {
namespace {

using CgroupLimit = std::optional<std::uint64_t>;

bool names_controller(std::string_view list, std::string_view controller) {
  return std::ranges::count(split(list, ','), controller) > 0;
}

// The kernel writes "max", "-1" or a number close to 2^63 where there is no limit.
CgroupLimit leading_limit(std::string_view text) {
  constexpr std::uint64_t kLimitMax = std::uint64_t{1} << 52U;
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number > 0 && number < kLimitMax ? CgroupLimit(number) : std::nullopt;
}

CgroupLimit limit_behind(std::string_view word, std::string_view text) {
  const std::size_t at = text.find(word);
  return at == std::string_view::npos ? std::nullopt : leading_limit(text.substr(at + word.size()));
}

CgroupLimit millicores_of(CgroupLimit quota, CgroupLimit period) {
  return quota && period ? CgroupLimit(*quota * 1'000 / *period) : std::nullopt;
}

void tighten(CgroupLimit& limit, CgroupLimit other) {
  if (other && (!limit || *other < *limit)) {
    limit = other;
  }
}

// The table of mounts writes blanks and backslashes in octal, as \040.
std::string mount_path(std::string_view field) {
  std::string path;
  for (std::size_t at = 0; at < field.size(); ++at) {
    auto code = static_cast<unsigned char>(field[at]);
    if (code == '\\' && at + 3 < field.size()) {
      std::from_chars(field.data() + at + 1, field.data() + at + 4, code, 8);
      at += 3;
    }
    path += static_cast<char>(code);
  }
  return path.ends_with('/') ? path : path + '/';
}

// In these tables an empty controller stands for version 2. All paths end with a slash.
struct CgroupTables {
  std::string groups;  // A line is NUMBER:CONTROLLERS:PATH.
  std::string mounts;  // A line is ID PARENT DEVICE ROOT PLACE … - TYPE SOURCE OPTIONS.

  [[nodiscard]] std::string group_of(std::string_view controller) const {
    for (const std::string_view line : split(groups, '\n')) {
      const auto fields = split(line, ':');
      if (fields.size() > 2 &&
          (fields[1] == controller || names_controller(fields[1], controller))) {
        const std::string path(line.substr(fields[0].size() + fields[1].size() + 2));
        return path.ends_with('/') ? path : path + '/';
      }
    }
    return {};
  }

  // Returns the folders of the process's group and of its visible ancestors.
  [[nodiscard]] std::vector<std::string> folders_of(std::string_view controller) const {
    const std::string group = group_of(controller);
    std::vector<std::string> folders;
    for (const std::string_view line : split(mounts, '\n')) {
      const auto fields = split(line, ' ');
      const std::string_view type = controller.empty() ? " - cgroup2 " : " - cgroup ";
      if (fields.size() < 5 || !line.contains(type) ||
          !(controller.empty() || names_controller(fields.back(), controller))) {
        continue;
      }
      const std::string root = mount_path(fields[3]);
      if (!group.starts_with(root) || group.contains("/../")) {
        continue;  // This mount does not show the group.
      }
      folders.push_back(mount_path(fields[4]));
      for (const std::string_view name : split(std::string_view(group).substr(root.size()), '/')) {
        if (!name.empty()) {
          folders.push_back(folders.back() + std::string(name) + '/');
        }
      }
    }
    return folders;
  }
};

}  // namespace

CgroupLimits find_cgroup_limits(const ReadKernelFile& read) {
  const CgroupTables tables{read("/proc/self/cgroup"), read("/proc/self/mountinfo")};
  CgroupLimits limits;
  for (const std::string& folder : tables.folders_of("")) {
    tighten(limits.memory_bytes, leading_limit(read(folder + "memory.max")));
    // Beyond memory.high the kernel nearly stops the process.
    tighten(limits.memory_bytes, leading_limit(read(folder + "memory.high")));
    const std::string cpu = read(folder + "cpu.max");
    tighten(limits.cpu_millicores, millicores_of(leading_limit(cpu), limit_behind(" ", cpu)));
  }
  for (const std::string& folder : tables.folders_of("memory")) {
    tighten(limits.memory_bytes, leading_limit(read(folder + "memory.limit_in_bytes")));
    // This line includes the ancestors that a container cannot see.
    tighten(limits.memory_bytes,
            limit_behind("hierarchical_memory_limit ", read(folder + "memory.stat")));
  }
  for (const std::string& folder : tables.folders_of("cpu")) {
    tighten(limits.cpu_millicores,
            millicores_of(leading_limit(read(folder + "cpu.cfs_quota_us")),
                          leading_limit(read(folder + "cpu.cfs_period_us"))));
  }
  return limits;
}

CgroupLimits own_cgroup_limits() {
  CgroupLimits limits = find_cgroup_limits([](const std::string& path) {
    constexpr std::size_t kMountTableBytesMax = std::size_t{16} << 20U;
    Result<std::string> text = read_file(path, kMountTableBytesMax);
    return text ? *std::move(text) : std::string();
  });
  if (const std::uint64_t allowed = allowed_processors(); limits.cpu_millicores && allowed > 0) {
    tighten(limits.cpu_millicores, allowed * 1'000);
  }
  return limits;
}

}  // namespace godwit::os
