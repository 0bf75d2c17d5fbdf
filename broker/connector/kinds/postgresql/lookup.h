// Finds the addresses of a host on a thread of its own, because libpq would block for that.
#pragma once

#include <future>
#include <string>
#include <vector>

#include "base/result.h"

namespace godwit::postgresql {

// The future may be dropped early. The thread ends within the resolver's own time limit.
[[nodiscard]] std::future<Result<std::vector<std::string>>> look_up(const std::string& host);

}  // namespace godwit::postgresql
