// A tour takes a spread cluster of three nodes through a list of sizes, under traffic and without
// faults. It prints and checks what each step has cost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace godwit::spread_sim {

// Returns whether all checks hold. Each size is from 3 to membership::kNodesMax.
[[nodiscard]] bool run_tour(std::uint16_t shards, std::span<const std::size_t> sizes);

}  // namespace godwit::spread_sim
