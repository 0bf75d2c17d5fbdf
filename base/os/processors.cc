#include "base/os/processors.h"

#include <sched.h>

#include <algorithm>
#include <array>
#include <thread>

namespace godwit::os {

std::uint32_t allowed_processors() {
  // One set holds 1,024 processors, and a kernel may be built for 8,192.
  std::array<cpu_set_t, 8> allowed{};
  if (::sched_getaffinity(0, sizeof(allowed), allowed.data()) != 0) {
    return 0;
  }
  return static_cast<std::uint32_t>(CPU_COUNT_S(sizeof(allowed), allowed.data()));
}

std::uint32_t usable_processors(const CgroupLimits& limits) {
  const std::uint32_t allowed = allowed_processors();
  std::uint64_t count = allowed > 0 ? allowed : std::thread::hardware_concurrency();
  if (limits.cpu_millicores) {
    count = std::min(count, (*limits.cpu_millicores + 999) / 1'000);
  }
  return static_cast<std::uint32_t>(std::max<std::uint64_t>(count, 1));
}

}  // namespace godwit::os
