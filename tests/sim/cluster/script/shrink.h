// Makes a failing script short enough to read.
#pragma once

#include <functional>

#include "tests/sim/cluster/script/script.h"

namespace godwit::cluster_sim {

// Deletes lines, and then named numbers, as long as the script still fails.
[[nodiscard]] Script shrink(Script script, std::size_t tries_max,
                            const std::function<bool(const Script&)>& fails);

}  // namespace godwit::cluster_sim
