#include "base/os/processors.h"

#include <sched.h>

#include <array>

namespace godwit::os {

std::uint32_t allowed_processors() {
  // One set holds 1,024 processors, and a kernel may be built for 8,192.
  std::array<cpu_set_t, 8> allowed{};
  if (::sched_getaffinity(0, sizeof(allowed), allowed.data()) != 0) {
    return 0;
  }
  return static_cast<std::uint32_t>(CPU_COUNT_S(sizeof(allowed), allowed.data()));
}

}  // namespace godwit::os
