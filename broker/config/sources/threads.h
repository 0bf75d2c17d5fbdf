// These functions choose the numbers of threads that are "auto". docs/operations/limits.md has the
// rule. They are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"

namespace godwit::config {

// Sets the numbers of I/O, shard and peer threads, with their reasons. Call it after fit_to_cgroup.
void choose_threads(Config& config, Origins& origins);

// Returns whether "auto" has chosen the value of this option.
[[nodiscard]] bool is_auto(const Config& config, std::string_view option);

// Returns a warning for each kind of thread of which there are more than processors or shards.
[[nodiscard]] std::vector<std::string> thread_warnings(const Config& config);

}  // namespace godwit::config
