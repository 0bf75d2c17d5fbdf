// Draws the script of a seed: a plan, clients with their traffic, and the faults of one theme.
#pragma once

#include <array>

#include "tests/sim/cluster/script/script.h"

namespace godwit::cluster_sim {

struct Theme {
  std::string_view name;
  std::size_t percent = 0;
};
inline constexpr auto kThemes = std::to_array<Theme>({{"alone", 18},
                                                      {"three", 33},
                                                      {"copies", 5},
                                                      {"many", 12},
                                                      {"outage", 8},
                                                      {"founding", 5},
                                                      {"disks", 7},
                                                      {"scaling", 6},
                                                      {"moves", 6}});

// Without a theme, the seed draws that too.
[[nodiscard]] Script draw_script(std::uint64_t seed, std::string_view theme = {});

}  // namespace godwit::cluster_sim
