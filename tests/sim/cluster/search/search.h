// Searches seeds, and replays the scripts that earlier searches have left.
#pragma once

#include <filesystem>

#include "tests/sim/cluster/script/script.h"

namespace godwit::cluster_sim {

struct SearchOptions {
  std::uint64_t first = 1;
  std::uint64_t count = 1'000;
  double minutes = 0;  // Unless this is 0, it ends the search in place of `count`.
  std::size_t jobs = 1;
  std::string theme;
  bool stops_at_first = false;
  bool demands_branches = false;  // A rare branch that no seed reaches fails the search.
  std::size_t shrink_tries = 300;
  std::filesystem::path found = "build/found";
};

// These two return whether nothing was found.
[[nodiscard]] bool search(const SearchOptions& options);
[[nodiscard]] bool replay(const std::filesystem::path& path, std::size_t jobs);

// Throws std::invalid_argument.
[[nodiscard]] Script read_script(const std::filesystem::path& file);

}  // namespace godwit::cluster_sim
