// Searches many seeds on a few threads, and minimises a plan that fails.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/raft/world.h"

namespace godwit::sim {

struct Search {
  std::uint64_t first = 1;
  std::uint64_t count = 1000;            // Number of seeds; an upper limit with `seconds`.
  std::optional<std::uint64_t> seconds;  // Time limit of the search.
  unsigned jobs = 1;
  bool quiet = false;  // No progress on standard error.
};

struct Found {
  std::uint64_t seed = 0;
  std::string violation;
};

struct Summary {
  std::uint64_t seeds = 0;
  std::uint64_t steps = 0;
  std::uint64_t committed = 0;
  std::uint64_t terms = 0;
  double seconds = 0;
  std::optional<Found> found;  // The lowest seed that failed.
};

// Stops at the first seed that fails.
[[nodiscard]] Summary search(const Search& search);

// Removes parts of the plan as long as it still fails, and returns the smallest plan found.
[[nodiscard]] Plan minimise(Plan plan);
// Returns the command line that runs this plan again.
[[nodiscard]] std::string command_of(const Plan& plan);

// Runs a seed twice and returns the difference. `nondeterministic` plants a cause for one.
[[nodiscard]] std::optional<std::string> check_determinism(std::uint64_t seed,
                                                           bool nondeterministic);

}  // namespace godwit::sim
