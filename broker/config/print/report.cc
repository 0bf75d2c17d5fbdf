#include "broker/config/print/report.h"

#include <fmt/format.h>

#include <cstdio>

#include "base/encoding/plain_text.h"
#include "base/os/exit_code.h"

namespace godwit::config {

int report(const Problems& problems) {
  for (const Error& problem : problems) {
    fmt::print(stderr, "godwit: {}\n", printable(problem.text));
  }
  return os::kExitUsage;
}

}  // namespace godwit::config
