// Sizing fits budgets, threads and caches to `Config::cgroup`. docs/operations/limits.md has the
// rules. The functions are pure.
//
// It changes only what a node decides by itself. The limits of queues and packets and the number of
// shards stay, because they decide what the replicas hold.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"

namespace godwit::config {

inline constexpr std::string_view kCgroupOrigin = "cgroup";

// Chooses the options that no source has set. Those that leave their default get kCgroupOrigin.
void fit_to_cgroup(Config& config, Origins& origins);

// Returns whether a source has set the option.
[[nodiscard]] bool is_given(const Origins& origins, std::string_view name);

// Returns the name of a limit that a source has set and that the I/O threads divide. More threads
// would change what its value means.
[[nodiscard]] std::optional<std::string_view> given_divided_limit(const Origins& origins);

// Returns a warning if the node may need more memory than its cgroup allows.
[[nodiscard]] std::optional<std::string> memory_warning(const Config& config);

// Returns the size of a buffer that each shard has, which is `usual_bytes` if memory is plentiful.
[[nodiscard]] std::size_t shard_buffer_bytes(const os::CgroupLimits& cgroup,
                                             std::size_t shard_count, std::size_t usual_bytes);

// Returns a budget that leaves room beside the retained messages of a store, which may have been
// filled under a larger budget. Without that room, the node would refuse every client.
[[nodiscard]] std::size_t budget_beside_retained(std::size_t chosen_bytes,
                                                 std::size_t retained_bytes);

}  // namespace godwit::config
